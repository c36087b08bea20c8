package io.flotilla.lua.syntax;

import io.flotilla.lua.runtime.LuaError;
import java.util.Optional;

/** A cursor over the tokens of a script. */
final class Tokens {
  private final Lexer lexer;
  private Token current;
  private Optional<Token> ahead = Optional.empty();
  private int lastLine = 1;
  private int count;

  Tokens(Lexer lexer) {
    this.lexer = lexer;
    this.current = lexer.next();
  }

  String kind() {
    return current.kind();
  }

  int line() {
    return current.line();
  }

  /** Returns the line of the token that was taken last. */
  int lastLine() {
    return lastLine;
  }

  /** Returns how many tokens were taken. */
  int count() {
    return count;
  }

  boolean isAt(String kind) {
    return kind().equals(kind);
  }

  boolean isFollowedBy(String kind) {
    Token next = ahead.orElseGet(lexer::next);
    ahead = Optional.of(next);
    return next.kind().equals(kind);
  }

  Token take() {
    Token taken = current;
    current = ahead.orElseGet(lexer::next);
    ahead = Optional.empty();
    lastLine = taken.line();
    count++;
    return taken;
  }

  boolean accept(String kind) {
    boolean isThere = isAt(kind);
    if (isThere) {
      take();
    }
    return isThere;
  }

  Token expect(String kind) {
    if (!isAt(kind)) {
      throw error("'" + kind + "' expected");
    }
    return take();
  }

  String name() {
    return expect(Token.NAME).text();
  }

  /** Takes the token that ends what {@code opener} began. */
  void close(String kind, Token opener) {
    if (!isAt(kind) && opener.line() != line()) {
      String opened = "'" + opener.kind() + "' at line " + opener.line();
      throw error("'" + kind + "' expected (to close " + opened + ")");
    }
    expect(kind);
  }

  LuaError error(String message) {
    return lexer.error(message, current.text());
  }
}
