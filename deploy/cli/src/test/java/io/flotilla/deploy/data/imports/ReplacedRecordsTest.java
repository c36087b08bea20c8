package io.flotilla.deploy.data.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.text.TextLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The search for replaced lines, with memory for a small part of the keys. */
final class ReplacedRecordsTest {
  private static final int KEYS = 500;
  private static final String DEADLINE = ",\"expires_at_ms\":1000000000000";

  private int readings;

  @Test
  void everyEarlierLineIsFoundBeyondTheBoundOfMemory() throws IOException {
    ReplacedRecords found = search(lines("") + lines("") + lines(DEADLINE));

    assertThat(LongStream.rangeClosed(1, 3L * KEYS))
        .allMatch(line -> found.isReplaced(line) == (line <= 2L * KEYS));
    assertThat(readings).isGreaterThan(5);
  }

  @Test
  void anExportIsNotReadAgain() throws IOException {
    search(lines(DEADLINE));

    assertThat(readings).isOne();
  }

  private ReplacedRecords search(String file) throws IOException {
    ReplacedRecords found = new ReplacedRecords();
    RecordReader records = open(file);
    for (var next = records.next(); next.isPresent(); next = records.next()) {
      found.add(next.get());
    }
    found.find(() -> open(file), 8 << 10);
    return found;
  }

  private RecordReader open(String file) throws IOException {
    readings++;
    return new JsonLinesReader(
        TextLines.of(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8))));
  }

  private static String lines(String fields) {
    StringBuilder text = new StringBuilder();
    for (int key = 1000; key < 1000 + KEYS; key++) {
      text.append("{\"key\":\"" + key + "\",\"value\":\"v\"" + fields + "}\n");
    }
    return text.toString();
  }
}
