package io.flotilla.copies.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.DirectoryStorage;
import io.flotilla.copies.storage.Encoding;
import io.flotilla.copies.storage.Place;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs whose keys are not in order. Each letter of a run's name is one of its keys. */
final class SavedRecordsTest {
  @TempDir Path temp;

  @Test
  void anUnsortedRunIsNotMerged() throws IOException {
    assertThat(keys("ac", "bc")).containsExactly("a", "b", "c");
    for (String run : List.of("ba", "aa")) {
      assertThatThrownBy(() -> keys(run, "ac"))
          .isInstanceOf(DamagedFile.class)
          .hasMessageEndingWith(run + ": is damaged (its keys are not in ascending order)");
    }
  }

  @Test
  void aSingleRunMayHaveAnyOrder() throws IOException {
    assertThat(keys("cab")).containsExactly("c", "a", "b");
  }

  private List<String> keys(String... names) throws IOException {
    Place place = new Place(new DirectoryStorage(temp), Encoding.PLAIN);
    List<String> keys = new ArrayList<>();
    try (SavedRecords records =
        new SavedRecords(
            Stream.of(names).map(name -> new BackupIndex.Run(name, 0, 0)).toList(),
            run -> StoredFile.of(place, run.file()),
            run -> new ByteArrayInputStream(lines(run.file()).getBytes(UTF_8)))) {
      records.drainTo(record -> keys.add(record.key().toStringUtf8()));
    }
    return keys;
  }

  private static String lines(String keys) {
    return keys.chars()
        .mapToObj(key -> "{\"key\":\"" + (char) key + "\",\"value\":\"v\"}\n")
        .collect(Collectors.joining());
  }
}
