package io.flotilla.deploy.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.deploy.command.Shell;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LostWritesFileTest {
  private static final LostLine.Header HEADER = new LostLine.Header("east", "west", Instant.EPOCH);

  @TempDir Path temp;

  @Test
  void onlyAListWithOtherWritesGetsAnotherFile() {
    PrintStream silent = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    Shell shell = new Shell(InputStream.nullInputStream(), silent, silent, Map.of(), false);
    try (LostWritesFile file = new LostWritesFile(temp.resolve("lost"), shell)) {
      save(file, "a", "b");
      save(file, "b", "a");
      save(file, "a", "c");
      file.begin(HEADER);
    }

    assertThat(temp.toFile().list()).containsExactlyInAnyOrder("lost", "lost.2");
    assertThat(temp.resolve("lost.2"))
        .content()
        .startsWith("{\"lost_writes\":")
        .endsWith("\n{\"key\":\"a\",\"value\":null}\n{\"key\":\"c\",\"value\":null}\n");
  }

  private static void save(LostWritesFile file, String... deleted) {
    file.begin(HEADER);
    for (String key : deleted) {
      JsonLine.Change change =
          new JsonLine.Change(ByteString.copyFromUtf8(key), Optional.empty(), 0);
      file.add(new LostLine.Write(change, Optional.empty(), Optional.empty(), false, false));
    }
    file.finish(deleted.length);
  }
}
