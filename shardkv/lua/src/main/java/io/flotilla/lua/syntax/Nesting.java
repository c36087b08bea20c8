package io.flotilla.lua.syntax;

import io.flotilla.lua.runtime.LimitExceeded;

/**
 * Bounds the recursion of the parser, and measures the height of the tree. These differ, because
 * the parser reads {@code a + b + c} and {@code a.b.c} in a loop, while each operator puts a node
 * above all that came before it.
 */
final class Nesting {
  // The height is in the meter's levels of stack. Each kind of node needs this many.
  static final int OPERATOR = 1;
  static final int UNARY = 2;
  static final int BLOCK = 2;
  static final int LIST = 3;

  private static final int DEPTH_MAX = 200;
  private static final int HEIGHT_MAX = 1_000;

  private final Lexer lexer;

  /** The height of what has been read so far at each depth. */
  private final int[] heights = new int[DEPTH_MAX + 1];

  private int depth;

  Nesting(Lexer lexer) {
    this.lexer = lexer;
  }

  void enter() {
    check(++depth <= DEPTH_MAX);
    heights[depth] = 0;
  }

  /** Notes a node above all that has been read at this depth. */
  void wrap(int levels) {
    heights[depth] += levels;
    check(heights[depth] <= HEIGHT_MAX);
  }

  void leave() {
    int height = detach();
    heights[depth] = Math.max(heights[depth], height);
  }

  /**
   * Leaves the body of a function, which is not evaluated where it stands, and returns its height.
   */
  int detach() {
    return heights[depth--];
  }

  private void check(boolean isWithinBound) {
    // SAFETY lua-syntax-is-shallow: nested parentheses would overflow the thread's stack
    if (!isWithinBound) {
      throw new LimitExceeded(lexer.error("chunk has too many syntax levels").getMessage());
    }
  }
}
