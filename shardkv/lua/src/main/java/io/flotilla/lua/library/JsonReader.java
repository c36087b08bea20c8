package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.LuaError;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Nil;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.Values;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** One call of {@code cjson.decode}. Its tokens have the names that cjson's error messages show. */
final class JsonReader {
  private static final String SYMBOLS = "{}[]:,";
  private static final List<String> SYMBOL_NAMES =
      List.of("T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_COLON", "T_COMMA");

  private final Run run;
  private final String text;
  private int position;

  /** The name of the current token, or what is wrong with it. */
  private String token = "";

  private int tokenStart;
  private Object tokenValue = NIL;

  private JsonReader(Run run, String text) {
    this.run = run;
    this.text = text;
  }

  static Object decode(Arguments args) {
    args.check(args.count() == 1, 1, "expected 1 argument");
    JsonReader reader = new JsonReader(args.run(), args.string(1));
    args.meter().step(reader.text.length());
    reader.advance();
    Object value = reader.value();
    reader.expect("T_END", "the end");
    return value;
  }

  private Object value() {
    run.meter().descend(JsonWriter.LEVELS);
    Object value =
        switch (token) {
          case "T_OBJ_BEGIN" -> object();
          case "T_ARR_BEGIN" -> array();
          case "T_STRING", "T_NUMBER", "T_BOOLEAN", "T_NULL" -> tokenValue;
          default -> throw unexpected("value");
        };
    run.meter().ascend(JsonWriter.LEVELS);
    advance();
    return value;
  }

  private LuaTable object() {
    LuaTable table = run.newTable();
    advance();
    for (int i = 1; !token.equals("T_OBJ_END"); i++) {
      if (i > 1) {
        expect("T_COMMA", "comma or object end");
      }
      Object key = tokenValue;
      expect("T_STRING", "object key string");
      expect("T_COLON", "colon");
      table.set(key, value());
    }
    return table;
  }

  private LuaTable array() {
    LuaTable table = run.newTable();
    advance();
    for (int i = 1; !token.equals("T_ARR_END"); i++) {
      if (i > 1) {
        expect("T_COMMA", "comma or array end");
      }
      table.set(i, value());
    }
    return table;
  }

  private void expect(String name, String description) {
    if (!token.equals(name)) {
      throw unexpected(description);
    }
    advance();
  }

  private LuaError unexpected(String expected) {
    return run.error(
        "Expected " + expected + " but found " + token + " at character " + (tokenStart + 1));
  }

  private void advance() {
    run.meter().step(1);
    while (" \t\r\n".indexOf(peek()) >= 0) {
      position++;
    }
    tokenStart = position;
    if (peek() <= 0) {
      token = "T_END";
    } else if (SYMBOLS.indexOf(peek()) >= 0) {
      token = SYMBOL_NAMES.get(SYMBOLS.indexOf(text.charAt(position++)));
    } else if (accept("\"")) {
      token = string();
    } else if (accept("true") || accept("false")) {
      token = "T_BOOLEAN";
      tokenValue = text.charAt(tokenStart) == 't';
    } else if (accept("null")) {
      token = "T_NULL";
      tokenValue = Nil.JSON_NULL;
    } else {
      token = number();
    }
  }

  /** Like cjson, this accepts more than JSON does, such as hexadecimal numbers. */
  private String number() {
    int first = peek();
    while (Ascii.isLetterOrDigit(peek()) || "+-.".indexOf(peek()) >= 0) {
      position++;
    }
    tokenValue = Values.toNumber(run.meter(), text.substring(tokenStart, position));
    if (tokenValue != NIL && first != '.') {
      return "T_NUMBER";
    }
    return Ascii.isDigit(first) || first == '-' || first == '+'
        ? "invalid number"
        : "invalid token";
  }

  private String string() {
    Buffer value = new Buffer(run.meter());
    while (!accept("\"")) {
      int start = position;
      Optional<String> problem = readCharacter(value);
      if (problem.isPresent()) {
        tokenStart = start;
        return problem.get();
      }
    }
    tokenValue = value.finish();
    return "T_STRING";
  }

  /** Adds the next byte or escape sequence to a string, or returns what is wrong with it. */
  private Optional<String> readCharacter(Buffer value) {
    if (peek() <= 0) {
      return Optional.of("unexpected end of string");
    } else if (!accept("\\")) {
      value.add(text.charAt(position++));
    } else if (accept("u")) {
      int codePoint = codePoint();
      if (codePoint < 0) {
        return Optional.of("invalid unicode escape code");
      }
      byte[] bytes = Character.toString(codePoint).getBytes(StandardCharsets.UTF_8);
      value.add(new String(bytes, StandardCharsets.ISO_8859_1));
    } else {
      int escape = JsonWriter.ESCAPE_LETTERS.indexOf(Ascii.at(text, position++));
      if (escape < 0) {
        return Optional.of("invalid escape code");
      }
      value.add(JsonWriter.ESCAPED.charAt(escape));
    }
    return Optional.empty();
  }

  /** Reads one unit of UTF-16 or a pair of them, and returns -1 if that is invalid. */
  private int codePoint() {
    int high = fourHexDigits();
    if (!Character.isSurrogate((char) high)) {
      return high;
    }
    char low = accept("\\u") ? (char) fourHexDigits() : 0;
    return Character.isSurrogatePair((char) high, low)
        ? Character.toCodePoint((char) high, low)
        : -1;
  }

  private int fourHexDigits() {
    int start = position;
    while (position < start + 4 && HexFormat.isHexDigit(peek())) {
      position++;
    }
    return position == start + 4 ? HexFormat.fromHexDigits(text, start, position) : -1;
  }

  private boolean accept(String expected) {
    boolean isThere = text.startsWith(expected, position);
    position += isThere ? expected.length() : 0;
    return isThere;
  }

  private int peek() {
    return Ascii.at(text, position);
  }
}
