package io.flotilla.copies.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncodingTest {
  private static final String KEY = "0123456789abcdef".repeat(4);
  private static final Encoding SECRET = Encoding.PLAIN.encrypted(HexFormat.of().parseHex(KEY));
  private static final byte[] TEXT =
      "{\"key\":\"secret\"}\n".repeat(600).getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;

  private Place with(Encoding encoding) {
    return new Place(new DirectoryStorage(directory), encoding);
  }

  @Test
  void readerNeedsOnlyTheKey() throws IOException {
    with(Encoding.PLAIN).write("plain", TEXT);
    with(Encoding.PLAIN.compressed()).write("small", TEXT);
    with(SECRET).write("secret", TEXT);
    with(SECRET).write("empty", new byte[0]);
    with(SECRET.compressed()).write("both", TEXT);

    assertThat(directory.resolve("plain")).hasBinaryContent(TEXT);
    assertThat(Files.size(directory.resolve("both"))).isLessThan(TEXT.length / 10);
    assertThat(directory.resolve("secret"))
        .content(StandardCharsets.ISO_8859_1)
        .doesNotContain("secret");
    assertThat(with(Encoding.PLAIN).read("small")).isEqualTo(TEXT);
    assertThat(with(SECRET).read("secret")).isEqualTo(TEXT);
    assertThat(with(SECRET).read("empty")).isEmpty();
    assertThat(with(SECRET).read("both")).isEqualTo(TEXT);
  }

  @Test
  void wrongMissingAndNeedlessKeysAreNoDamage() throws IOException {
    with(SECRET).write("secret", TEXT);
    with(Encoding.PLAIN).write("plain", TEXT);

    assertThatThrownBy(() -> with(Encoding.PLAIN.encrypted(new byte[32])).read("secret"))
        .isInstanceOf(WrongEncryptionKey.class)
        .hasMessageContaining("wrong key");
    assertThatThrownBy(() -> with(Encoding.PLAIN).read("secret"))
        .isInstanceOf(WrongEncryptionKey.class)
        .hasMessageContaining("--encryption-key");
    assertThatThrownBy(() -> with(SECRET).read("plain")).isInstanceOf(WrongEncryptionKey.class);
  }

  @Test
  void changedShortenedOrRenamedFileIsDamaged() throws IOException {
    with(SECRET).write("file", TEXT);
    Path file = directory.resolve("file");
    byte[] stored = Files.readAllBytes(file);
    Files.write(directory.resolve("renamed"), stored);
    assertThatThrownBy(() -> with(SECRET).read("renamed")).isInstanceOf(DamagedFile.class);

    // These steps also meet the ends of the cipher's segments.
    for (int at = 16; at < stored.length; at += 64) {
      byte[] changed = stored.clone();
      changed[at] ^= 1;
      for (byte[] wrong : List.of(changed, Arrays.copyOf(stored, at))) {
        Files.write(file, wrong);
        assertThatThrownBy(() -> with(SECRET).read("file"))
            .as("at %d", at)
            .isInstanceOf(DamagedFile.class);
      }
    }
  }
}
