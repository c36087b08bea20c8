package io.flotilla.deploy.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys, values and file names are bytes, and conversion to text must preserve them. */
final class ByteTextTest {
  private static final byte[] NOT_UTF_8 = {'k', (byte) 0xff};

  @TempDir Path temp;

  @Test
  void bytesComeBackAndDifferentBytesAreDifferentText() {
    Random random = new Random(7);
    byte[] pieces = "a\u00fc\u20ac\ud83d\ude00\udc80".getBytes(StandardCharsets.UTF_8);
    Set<String> texts = new HashSet<>();
    Set<String> originals = new HashSet<>();
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[random.nextInt(7)];
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] =
            random.nextBoolean() ? pieces[random.nextInt(pieces.length)] : (byte) random.nextInt();
      }
      String text = ByteText.of(bytes);
      assertThat(ByteText.bytes(text)).isEqualTo(bytes);
      texts.add(text);
      originals.add(new String(bytes, StandardCharsets.ISO_8859_1));
    }
    assertThat(texts).hasSameSizeAs(originals);
  }

  @Test
  void validTextIsItself() {
    String text = "schl\u00fcssel \u20ac \ud83d\ude00";
    assertThat(ByteText.of(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
  }

  @Test
  void fileHasTheNameThatWasTyped() {
    Path file = temp.resolve(ByteText.path(ByteText.of(NOT_UTF_8)));
    // The file is not created, because APFS refuses such a name.
    assertThat(file.toUri().toString()).endsWith("/k%FF");
    assertThat(ByteText.path(temp + "/" + ByteText.of(NOT_UTF_8))).isEqualTo(file);
    assertThat(ByteText.path("a/\u00fc")).isRelative().hasFileName("\u00fc");
  }

  @Test
  void argumentsAreTakenFromTheSystemAsTyped() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    line.writeBytes("java\0Main\0get\0".getBytes(StandardCharsets.UTF_8));
    line.writeBytes(NOT_UTF_8);
    line.writeBytes("\0\0schl\u00fcssel\0".getBytes(StandardCharsets.UTF_8));
    String[] decoded = {"get", "k\ufffd", "", "schl\ufffd\ufffdssel"};
    assertThat(TypedArguments.of(line.toByteArray(), decoded))
        .containsExactly("get", "k\udcff", "", "schl\u00fcssel");
  }

  @Test
  void argumentWhoseBytesAreLostIsRefused() {
    byte[] withoutArguments = "java\0@arguments\0".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> TypedArguments.of(withoutArguments, "get", "k\ufffd"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("LC_ALL");
    assertThat(TypedArguments.of(withoutArguments, "get", "\u00fc"))
        .containsExactly("get", "\u00fc");
  }
}
