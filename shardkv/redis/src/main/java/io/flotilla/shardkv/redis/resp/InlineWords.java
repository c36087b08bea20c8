package io.flotilla.shardkv.redis.resp;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Splits an inline command, which is a line as a person types it, with quotes and escapes. Pure.
 */
final class InlineWords {
  private final String line;
  private final StringBuilder word = new StringBuilder();
  private int at;

  private InlineWords(String line) {
    this.line = line;
  }

  /** The words of a line; empty if a quote is not closed, or is not followed by a space. */
  static Optional<List<ByteString>> split(String line) {
    InlineWords reader = new InlineWords(line);
    List<ByteString> words = new ArrayList<>();
    while (reader.skipSpaces()) {
      if (!reader.readWord()) {
        return Optional.empty();
      }
      words.add(ByteString.copyFrom(reader.word.toString(), StandardCharsets.ISO_8859_1));
    }
    return Optional.of(words);
  }

  private boolean skipSpaces() {
    while (at < line.length() && isSpace(line.charAt(at))) {
      at++;
    }
    return at < line.length();
  }

  private boolean readWord() {
    word.setLength(0);
    while (at < line.length() && " \t\r".indexOf(line.charAt(at)) < 0) {
      char next = line.charAt(at++);
      if (next == '"' || next == '\'') {
        return readQuoted(next) && (at == line.length() || isSpace(line.charAt(at)));
      }
      word.append(next);
    }
    return true;
  }

  private boolean readQuoted(char quote) {
    while (at < line.length()) {
      char next = line.charAt(at++);
      if (next == quote) {
        return true;
      }
      boolean isEscape =
          next == '\\' && at < line.length() && (quote == '"' || line.charAt(at) == quote);
      word.append(isEscape ? escaped() : next);
    }
    return false;
  }

  private char escaped() {
    char next = line.charAt(at++);
    if (next == 'x'
        && at + 1 < line.length()
        && HexFormat.isHexDigit(line.charAt(at))
        && HexFormat.isHexDigit(line.charAt(at + 1))) {
      at += 2;
      return (char) HexFormat.fromHexDigits(line, at - 2, at);
    }
    int known = "nrtba".indexOf(next);
    return known < 0 ? next : "\n\r\t\b\007".charAt(known);
  }

  private static boolean isSpace(char character) {
    return character == ' ' || (character >= '\t' && character <= '\r');
  }
}
