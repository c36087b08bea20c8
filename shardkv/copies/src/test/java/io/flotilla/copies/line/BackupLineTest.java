package io.flotilla.copies.line;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The lines of a backup, of which the simple ones are read without a parser. */
final class BackupLineTest {
  @Test
  void everyChangeIsReadAsItWasWritten() throws BadRecord, IOException {
    List<ByteString> texts = new ArrayList<>(List.of(ByteString.fromHex("ff22")));
    Stream.of(
            "", "plain", "}", "\"}", "\",\"value\":\"", "a\\", "\n", "\u00e9\ud83d\ude00", "\u202e")
        .forEach(text -> texts.add(ByteString.copyFromUtf8(text)));
    for (ByteString key : texts) {
      assertReadsBack(new JsonLine.Change(key, Optional.empty()));
      for (ByteString value : texts) {
        assertReadsBack(new JsonLine.Change(key, Optional.of(value)));
        assertReadsBack(new JsonLine.Change(key, Optional.of(value), 1_800_000_000_000L));
      }
    }
  }

  private static void assertReadsBack(JsonLine.Change change) throws BadRecord, IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    JsonLine.write(line, change);
    assertThat(JsonLine.readChange(line.toString(UTF_8))).isEqualTo(change);
  }
}
