package io.flotilla.deploy.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.copies.storage.Encoding;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class KeyOptionTest {
  private static final String KEY = "0123456789abcdef".repeat(4);
  private static final Encoding SECRET = Encoding.PLAIN.encrypted(HexFormat.of().parseHex(KEY));

  @TempDir Path directory;

  @Test
  void keyFileMayComeFromAWindowsEditor() throws IOException {
    assertThat(keyOf(("\uFEFF" + KEY + "\r\n").getBytes(StandardCharsets.UTF_8)).id())
        .isEqualTo(SECRET.id());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hunter2", "0123456789abcdef"})
  void anythingButAKeyIsRefusedUnquoted(String text) {
    assertThatThrownBy(() -> keyOf(text.getBytes(StandardCharsets.UTF_8)))
        .hasMessageEndingWith(
            "must hold 64 hexadecimal digits; make them with: openssl rand -hex 32");
  }

  @Test
  void keyFileThatEveryUserCanReadIsRefused() {
    assertThatThrownBy(() -> keyOf(KEY.getBytes(StandardCharsets.UTF_8), "rw-r--r--"))
        .hasMessageContaining("chmod 600");
  }

  private Encoding keyOf(byte[] content) throws IOException {
    return keyOf(content, "rw-r-----");
  }

  private Encoding keyOf(byte[] content, String mode) throws IOException {
    Path file = Files.write(directory.resolve("key"), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    CommandLine line = new CommandLine(new KeyOption());
    line.parseArgs("--encryption-key", file.toString());
    return line.<KeyOption>getCommand().encoding(Shell.real());
  }
}
