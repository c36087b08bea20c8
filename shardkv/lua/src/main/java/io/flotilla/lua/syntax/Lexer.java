package io.flotilla.lua.syntax;

import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.LuaError;
import io.flotilla.lua.runtime.Numbers;
import java.util.List;
import java.util.function.IntPredicate;

/** Cuts source into tokens. */
final class Lexer {
  private static final List<String> KEYWORDS =
      List.of(
          ("and break do else elseif end false for function if in local nil not or repeat return"
                  + " then true until while")
              .split(" "));
  private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");
  private static final String ESCAPE_LETTERS = "abfnrtv";
  private static final String ESCAPED = "\007\b\f\n\r\t\013";
  private static final int QUOTED_BYTES_MAX = 200;

  private final String scriptName;
  private final String source;
  private int position;
  private int line = 1;

  Lexer(String scriptName, String source) {
    this.scriptName = scriptName;
    this.source = source;
  }

  Token next() {
    skipSpaceAndComments();
    int c = peek(0);
    if (c < 0) {
      return token(Token.END, Token.END);
    } else if (Ascii.isDigit(c) || (c == '.' && Ascii.isDigit(peek(1)))) {
      return number();
    } else if (isInWord(c)) {
      String word = takeWhile(Lexer::isInWord);
      return token(KEYWORDS.contains(word) ? word : Token.NAME, word);
    } else if (c == '"' || c == '\'') {
      return quoted((char) c);
    } else if (isAtLongBracket()) {
      return bracketed("string");
    }
    return symbol((char) c);
  }

  LuaError error(String message) {
    return new LuaError(scriptName + ":" + line + ": " + message, line);
  }

  LuaError error(String message, CharSequence near) {
    return error(
        message + " near '" + near.subSequence(0, Math.min(near.length(), QUOTED_BYTES_MAX)) + "'");
  }

  private void skipSpaceAndComments() {
    while (true) {
      if (Ascii.isSpace(peek(0))) {
        take();
      } else if (source.startsWith("--", position)) {
        position += 2;
        if (isAtLongBracket()) {
          bracketed("comment");
        } else {
          takeWhile(c -> !isNewline(c));
        }
      } else {
        return;
      }
    }
  }

  private Token symbol(char first) {
    for (String symbol : LONG_SYMBOLS) {
      if (source.startsWith(symbol, position)) {
        position += symbol.length();
        return token(symbol, symbol);
      }
    }
    position++;
    if (first == '[' && peek(0) == '=') {
      throw error("invalid long string delimiter", "[" + takeWhile(c -> c == '='));
    }
    String symbol = Ascii.isControl(first) ? "char(" + (int) first + ")" : String.valueOf(first);
    return token(symbol, symbol);
  }

  private Token number() {
    int start = position;
    takeWhile(c -> Ascii.isDigit(c) || c == '.');
    if (Ascii.toLower(peek(0)) == 'e' && (peek(1) == '+' || peek(1) == '-')) {
      position += 2;
    }
    takeWhile(Lexer::isInWord);
    String text = source.substring(start, position);
    if (Numbers.parse(text) instanceof Double number) {
      return new Token(Token.NUMBER, text, number, line);
    }
    throw error("malformed number", text);
  }

  private Token quoted(char quote) {
    StringBuilder text = new StringBuilder().append(take());
    while (peek(0) != quote) {
      if (peek(0) < 0 || isNewline(peek(0))) {
        throw error("unfinished string", peek(0) < 0 ? Token.END : text);
      }
      char c = take();
      text.append(c == '\\' && peek(0) >= 0 ? escaped(text) : c);
    }
    String value = text.substring(1);
    return new Token(Token.STRING, text.append(take()).toString(), value, line);
  }

  private char escaped(CharSequence before) {
    if (!Ascii.isDigit(peek(0))) {
      char c = take();
      int letter = ESCAPE_LETTERS.indexOf(c);
      return letter < 0 ? c : ESCAPED.charAt(letter);
    }
    int code = 0;
    for (int i = 0; i < 3 && Ascii.isDigit(peek(0)); i++) {
      code = 10 * code + take() - '0';
    }
    if (code > 255) {
      throw error("escape sequence too large", before);
    }
    return (char) code;
  }

  private boolean isAtLongBracket() {
    return peek(0) == '[' && peek(1 + equalSignsAhead()) == '[';
  }

  private int equalSignsAhead() {
    int count = 0;
    while (peek(1 + count) == '=') {
      count++;
    }
    return count;
  }

  private Token bracketed(String what) {
    int start = position;
    String close = "]" + "=".repeat(equalSignsAhead()) + "]";
    position += close.length();
    if (isNewline(peek(0))) {
      take();
    }
    StringBuilder value = new StringBuilder();
    while (!source.startsWith(close, position)) {
      if (peek(0) < 0) {
        throw error("unfinished long " + what, Token.END);
      }
      value.append(take());
    }
    position += close.length();
    return new Token(Token.STRING, source.substring(start, position), value.toString(), line);
  }

  /** Consumes a byte. Every kind of line ending counts as one line feed. */
  private char take() {
    char c = source.charAt(position++);
    if (!isNewline(c)) {
      return c;
    }
    if (isNewline(peek(0)) && peek(0) != c) {
      position++;
    }
    line++;
    return '\n';
  }

  private String takeWhile(IntPredicate belongs) {
    int start = position;
    while (peek(0) >= 0 && belongs.test(peek(0))) {
      position++;
    }
    return source.substring(start, position);
  }

  private int peek(int ahead) {
    return Ascii.at(source, position + ahead);
  }

  private Token token(String kind, String text) {
    return new Token(kind, text, text, line);
  }

  private static boolean isInWord(int c) {
    return Ascii.isLetterOrDigit(c) || c == '_';
  }

  private static boolean isNewline(int c) {
    return c == '\n' || c == '\r';
  }
}
