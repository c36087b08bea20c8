package io.flotilla.deploy.data.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextException;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that changes between its check and its import. */
final class CountedRecordsTest {
  private static final int CHECKED = 3;

  @Test
  void anUnchangedFileIsReadToItsEnd() throws IOException {
    assertThat(readAgain(CHECKED)).isEqualTo(CHECKED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, CHECKED - 1, CHECKED + 1})
  void aFileThatHasLostOrGainedWholeLinesFails(int lines) {
    assertThatThrownBy(() -> readAgain(lines))
        .isInstanceOf(TextException.class)
        .hasMessageContaining(lines + ", not " + CHECKED);
  }

  private static int readAgain(int lines) throws IOException {
    ByteString text = ByteString.copyFromUtf8("text");
    RecordReader file =
        new RecordReader() {
          private int line;

          @Override
          public Optional<ImportRecord> next() {
            return line++ < lines ? Optional.of(new ImportRecord(text, text)) : Optional.empty();
          }

          @Override
          public long line() {
            return line;
          }
        };
    RecordReader counted = new CountedRecords(file, CHECKED);
    int read = 0;
    while (counted.next().isPresent()) {
      read++;
    }
    return read;
  }
}
