package io.flotilla.lua.syntax;

/**
 * A word of the source.
 *
 * @param kind one of the constants, or the text of a keyword or symbol
 * @param text how an error message shows the token
 * @param value the value of a literal, and otherwise the text
 * @param line the line on which the token ends
 */
record Token(String kind, String text, Object value, int line) {
  static final String NAME = "<name>";
  static final String NUMBER = "<number>";
  static final String STRING = "<string>";
  static final String END = "<eof>";
}
