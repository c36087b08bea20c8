package io.flotilla.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every way to save a text gives the same lines, or an error with the cause and the line. */
final class TextLinesTest {
  @Test
  void lineEndsGiveTheSameLines() throws IOException {
    List<String> lines =
        List.of("\u010a\u0d0a", "", "x\ud83d\udea2".repeat(30_000), "\ufffd\u2028");
    for (String end : List.of("\n", "\r\n", "\r", "\r\r\n")) {
      String text = "\ufeff" + String.join(end, lines);
      assertThat(read(text.getBytes(UTF_8))).isEqualTo(lines);
      assertThat(read((text + end).getBytes(UTF_8))).isEqualTo(lines);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLineOfAPipeIsReturnedBeforeMoreArrives(boolean hasMark) throws IOException {
    Queue<byte[]> written = new ArrayDeque<>();
    InputStream pipe =
        new InputStream() {
          @Override
          public int read() {
            throw new AssertionError("reads a single byte");
          }

          @Override
          public int read(byte[] target, int offset, int length) {
            assertThat(written).as("what has arrived, when more is awaited").isNotEmpty();
            return ByteBuffer.wrap(target, offset, length).put(written.remove()).position()
                - offset;
          }
        };
    written.add((hasMark ? "\ufeffco" : "co").getBytes(UTF_8));
    written.add("unt\r\n".getBytes(UTF_8));

    TextLines lines = TextLines.of(pipe);

    assertThat(lines.next()).contains("count");
    written.add("get a\n".getBytes(UTF_8));
    assertThat(lines.next()).contains("get a");
  }

  @Test
  void controlCharactersInsideALineAreData() throws IOException {
    assertThat(read("a\rb\nc".getBytes(UTF_8))).containsExactly("a\rb", "c");
    assertThat(read("ab\t\0xyz\n".getBytes(UTF_8))).containsExactly("ab\t\0xyz");
  }

  @Test
  void concatenatedFilesLoseEachMark() throws IOException {
    assertThat(read("\ufeffa\n\ufeffb\r\n".getBytes(UTF_8))).containsExactly("a", "b");
  }

  @Test
  void invalidBytesAreNamedByLine() {
    assertThatThrownBy(() -> read("a\n\u00fc\n".getBytes(ISO_8859_1)))
        .hasMessageStartingWith("line 2: not UTF-8");
    assertThatThrownBy(() -> read("\ufeffa\nb".getBytes(UTF_16LE)))
        .hasMessageStartingWith("line 1: not UTF-8");
  }

  @Test
  void endlessLineIsRefused() {
    assertThatThrownBy(() -> TextLines.of(endless("x")).next())
        .hasMessage("line 1: the line is longer than 16 MiB");
  }

  @Test
  @Tag("slow")
  void fileWithCarriageReturnsMayBeLargerThanALine() throws IOException {
    String line = "x".repeat(1 << 20);
    TextLines lines = TextLines.of(endless(line + "\r"));
    for (int i = 0; i < 20; i++) {
      assertThat(lines.next()).contains(line);
    }
  }

  private static InputStream endless(String unit) {
    return new InputStream() {
      private int position;

      @Override
      public int read() {
        return unit.charAt(position++ % unit.length());
      }
    };
  }

  /** Delivers an odd number of bytes at a time, as a pipe may. */
  private static List<String> read(byte[] file) throws IOException {
    TextLines lines =
        TextLines.of(
            new ByteArrayInputStream(file) {
              @Override
              public int read(byte[] target, int offset, int length) {
                return super.read(target, offset, Math.min(length, 7));
              }
            });
    List<String> all = new ArrayList<>();
    for (var line = lines.next(); line.isPresent(); line = lines.next()) {
      all.add(line.get());
    }
    return all;
  }
}
