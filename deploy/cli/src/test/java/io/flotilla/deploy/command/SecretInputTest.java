package io.flotilla.deploy.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of passwords and tokens as editors and shells save them. */
final class SecretInputTest {
  private static final String PASSWORD = "h\u00fcnter 22";

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "%s\r", "%s\n\n", "\n%s\r\n\r\n \r\n"})
  void aTextFileGivesThePasswordThatOneTypes(String form) {
    String text = form.replace("%s", PASSWORD);
    byte[] file = ("\ufeff" + text).getBytes(UTF_8);
    assertThat(read(file).toStringUtf8()).isEqualTo(PASSWORD);
    assertThat(readNew(file).toStringUtf8()).isEqualTo(PASSWORD);
    assertThat(readNew(text.getBytes(UTF_8)).toStringUtf8()).isEqualTo(PASSWORD);
    assertThat(err.size()).isZero();
  }

  @Test
  void textThatNobodyCouldTypeIsNoNewPassword() {
    assertThatThrownBy(() -> readNew("# ada\nhunter22\n".getBytes(UTF_8)))
        .hasMessageContaining("several lines");
    for (String text : List.of("hunter22", "hunter22\r\n", "\ufeffhunter22\r\n")) {
      assertThatThrownBy(() -> readNew(text.getBytes(UTF_16LE))).hasMessageContaining("UTF-16");
      assertThatThrownBy(() -> readNew(text.getBytes(UTF_16BE))).hasMessageContaining("UTF-16");
    }
  }

  @Test
  void aPasswordOfSeveralLinesStillLogsIn() {
    assertThat(read("a\nb\n".getBytes(UTF_8)).toStringUtf8()).isEqualTo("a\nb");
  }

  @ParameterizedTest
  @ValueSource(strings = {"h\u00fcnter22", "\0\1\n\2\n", "hunter22 ", " hunter22"})
  void otherBytesAreKeptWithAWarning(String bytes) {
    byte[] file = (bytes + "\n").getBytes(ISO_8859_1);
    assertThat(readNew(file))
        .isEqualTo(read(file))
        .isEqualTo(ByteString.copyFrom(bytes, ISO_8859_1));
    assertThat(err.toString(UTF_8)).hasLineCount(1).contains("warning: the password");
  }

  private ByteString read(byte[] file) {
    return SecretInput.read(shell(file), "--password-file", Path.of("-"));
  }

  private ByteString readNew(byte[] file) {
    return SecretInput.readNew(shell(file), "--new-password-file", Path.of("-"));
  }

  private Shell shell(byte[] in) {
    PrintStream stream = new PrintStream(err, true, UTF_8);
    return new Shell(new ByteArrayInputStream(in), stream, stream, Map.of(), false);
  }
}
