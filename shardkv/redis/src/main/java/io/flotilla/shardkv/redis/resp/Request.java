package io.flotilla.shardkv.redis.resp;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * One command as a client has sent it.
 *
 * @param words the command's name, and then its arguments
 * @param database the selected database, whose prefix the keys among the words have
 */
public record Request(List<ByteString> words, int database) {
  private static final int QUOTED_BYTES_MAX = 128;

  /** A request for database 0, whose keys have no prefix. */
  public Request(List<ByteString> words) {
    this(words, 0);
  }

  /** A request whose words hold one byte in each character. */
  public static Request of(String... words) {
    return new Request(
        Arrays.stream(words)
            .map(word -> ByteString.copyFrom(word, StandardCharsets.ISO_8859_1))
            .toList());
  }

  /** The number of words, including the name. */
  public int size() {
    return words.size();
  }

  public ByteString word(int index) {
    return words.get(index);
  }

  /** A word with one byte in each character. */
  public String text(int index) {
    return words.get(index).toString(StandardCharsets.ISO_8859_1);
  }

  /** A word in lower case, for comparing it with the name of a command or an option. */
  public String keyword(int index) {
    return text(index).toLowerCase(Locale.ROOT);
  }

  /** The beginning of a word, for an error. */
  public String quoted(int index) {
    ByteString word = words.get(index);
    return word.substring(0, Math.min(word.size(), QUOTED_BYTES_MAX))
        .toString(StandardCharsets.ISO_8859_1);
  }
}
