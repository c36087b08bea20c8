package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.Run;
import java.util.Arrays;

/**
 * Finds the matches of a pattern by backtracking. Every byte that it looks at costs a step.
 *
 * <p>In its methods, {@code at} is an index of the subject and {@code item} one of the pattern. A
 * pattern has no alternatives, so all attempts pass its captures in the same order. Going back
 * therefore only has to restore how many were begun, and which are open.
 */
final class PatternMatcher {
  private static final int CAPTURES_MAX = Integer.SIZE;
  private static final int FAILED = -1;
  private static final int ATTEMPT_LEVELS = 10;

  /** This stands for the end of the capture {@code ()}, whose value is its position. */
  private static final int POSITION = -1;

  private final Run run;
  private final String subject;
  private final String pattern;
  private final ByteClasses classes;
  private final boolean isAnchored;
  private final int[] captureStarts = new int[CAPTURES_MAX];
  private final int[] captureEnds = new int[CAPTURES_MAX];
  private final int lastStart;
  private int captureCount;

  /** This has a bit for each capture whose closing parenthesis is still to come. */
  private int openCaptures;

  private int nextStart;
  private int start;
  private int end;

  PatternMatcher(Run run, String subject, String pattern, int from, boolean allowsAnchor) {
    this.run = run;
    this.subject = subject;
    this.pattern = pattern;
    this.classes = new ByteClasses(run, pattern);
    this.isAnchored = allowsAnchor && pattern.startsWith("^");
    this.nextStart = from;
    this.lastStart = isAnchored ? from : subject.length();
  }

  boolean findNext() {
    while (nextStart <= lastStart) {
      run.meter().step(1);
      captureCount = 0;
      openCaptures = 0;
      start = nextStart;
      end = matchRest(start, isAnchored ? 1 : 0);
      nextStart = Math.max(end, start + 1);
      if (end != FAILED) {
        return true;
      }
    }
    return false;
  }

  int start() {
    return start;
  }

  int end() {
    return end;
  }

  String whole() {
    return Buffer.substring(run.meter(), subject, start, end);
  }

  /** Returns the captures. If one is needed and there is none, it is the whole match. */
  Object[] captures(int needed) {
    Object[] captures = new Object[Math.max(needed, captureCount)];
    Arrays.setAll(captures, this::capture);
    return captures;
  }

  Object capture(int index) {
    if (index == 0 && captureCount == 0) {
      return whole();
    }
    check(index < captureCount, "invalid capture index");
    check(!isOpen(index), "unfinished capture");
    return captureEnds[index] == POSITION
        ? captureStarts[index] + 1.0
        : Buffer.substring(run.meter(), subject, captureStarts[index], captureEnds[index]);
  }

  /** Matches the pattern from an item on, and returns the end of the match or {@link #FAILED}. */
  private int matchRest(int from, int firstItem) {
    int at = from;
    int item = firstItem;
    while (at != FAILED && item < pattern.length()) {
      run.meter().step(1);
      char first = pattern.charAt(item);
      int second = Ascii.at(pattern, item + 1);
      if (first == '(') {
        openCapture(at, second == ')');
        item += second == ')' ? 2 : 1;
      } else if (first == ')') {
        closeCapture(at);
        item++;
      } else if (first == '$' && second < 0) {
        return at == subject.length() ? at : FAILED;
      } else if (first == '%' && second == 'b') {
        at = matchBalanced(at, item + 2);
        item += 4;
      } else if (first == '%' && second == 'f') {
        at = isFrontier(at, item + 2) ? at : FAILED;
        item = classes.endOf(item + 2);
      } else if (first == '%' && Ascii.isDigit(second)) {
        at = matchCaptured(at, second - '1');
        item += 2;
      } else {
        int itemEnd = classes.endOf(item);
        if ("?*+-".indexOf(Ascii.at(pattern, itemEnd)) >= 0) {
          return matchRepeated(at, item, itemEnd);
        }
        at = classes.matches(item, itemEnd, Ascii.at(subject, at)) ? at + 1 : FAILED;
        item = itemEnd;
      }
    }
    return at;
  }

  /** Matches an item that has a quantifier, and the rest of the pattern. */
  private int matchRepeated(int from, int item, int itemEnd) {
    char quantifier = pattern.charAt(itemEnd);
    int at = from;
    int result = FAILED;
    if (quantifier == '-') {
      do {
        result = attempt(at, itemEnd + 1);
      } while (result == FAILED && classes.matches(item, itemEnd, Ascii.at(subject, at++)));
      return result;
    }
    int longest = quantifier == '?' ? from + 1 : subject.length();
    int shortest = quantifier == '+' ? from + 1 : from;
    while (at < longest && classes.matches(item, itemEnd, Ascii.at(subject, at))) {
      at++;
    }
    for (; result == FAILED && at >= shortest; at--) {
      result = attempt(at, itemEnd + 1);
    }
    return result;
  }

  private int attempt(int at, int item) {
    int count = captureCount;
    int open = openCaptures;
    run.meter().descend(ATTEMPT_LEVELS);
    int result = matchRest(at, item);
    run.meter().ascend(ATTEMPT_LEVELS);
    if (result == FAILED) {
      captureCount = count;
      openCaptures = open;
    }
    return result;
  }

  private void openCapture(int at, boolean isPosition) {
    check(captureCount < CAPTURES_MAX, "too many captures");
    captureStarts[captureCount] = at;
    captureEnds[captureCount] = POSITION;
    openCaptures |= isPosition ? 0 : 1 << captureCount;
    captureCount++;
  }

  private void closeCapture(int at) {
    check(openCaptures != 0, "invalid pattern capture");
    int innermost = Integer.highestOneBit(openCaptures);
    captureEnds[Integer.numberOfTrailingZeros(innermost)] = at;
    openCaptures ^= innermost;
  }

  private boolean isOpen(int index) {
    return (openCaptures & (1 << index)) != 0;
  }

  private int matchCaptured(int at, int index) {
    check(index >= 0 && index < captureCount && !isOpen(index), "invalid capture index");
    if (captureEnds[index] == POSITION) {
      return FAILED;
    }
    int length = captureEnds[index] - captureStarts[index];
    run.meter().scan(length);
    return subject.regionMatches(at, subject, captureStarts[index], length) ? at + length : FAILED;
  }

  private int matchBalanced(int from, int pair) {
    check(pair + 1 < pattern.length(), "unbalanced pattern");
    if (Ascii.at(subject, from) != pattern.charAt(pair)) {
      return FAILED;
    }
    int depth = 1;
    int at = from + 1;
    for (; depth > 0 && at < subject.length(); at++) {
      run.meter().step(1);
      if (subject.charAt(at) == pattern.charAt(pair + 1)) {
        depth--;
      } else if (subject.charAt(at) == pattern.charAt(pair)) {
        depth++;
      }
    }
    return depth == 0 ? at : FAILED;
  }

  private boolean isFrontier(int at, int set) {
    check(Ascii.at(pattern, set) == '[', "missing '[' after '%f' in pattern");
    int setEnd = classes.endOf(set);
    return !classes.matches(set, setEnd, at == 0 ? 0 : subject.charAt(at - 1))
        && classes.matches(set, setEnd, at == subject.length() ? 0 : subject.charAt(at));
  }

  private void check(boolean isValid, String problem) {
    if (!isValid) {
      throw run.error(problem);
    }
  }
}
