package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.Builtin;
import io.flotilla.lua.runtime.Holder;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Nil;
import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.runtime.Values;

/** The functions of the library {@code string} that take a pattern. */
final class Searches {
  private static final String SPECIALS = "^$*+?.([%-";
  private static final int ITERATOR_BYTES = 512;

  private Searches() {}

  static Object find(Arguments args) {
    String subject = args.string(1);
    String pattern = args.string(2);
    int from = start(args, subject);
    if (Values.isTrue(args.get(4)) || isPlain(args.meter(), pattern)) {
      return findPlain(args.meter(), subject, pattern, from);
    }
    PatternMatcher matcher = new PatternMatcher(args.run(), subject, pattern, from, true);
    if (!matcher.findNext()) {
      return NIL;
    }
    Object[] rest = Values.prepend((double) matcher.end(), matcher.captures(0));
    return Values.prepend(matcher.start() + 1.0, rest);
  }

  private static boolean isPlain(Meter meter, String pattern) {
    meter.step(4L + pattern.length());
    return pattern.chars().allMatch(c -> SPECIALS.indexOf(c) < 0);
  }

  /** {@link String#indexOf} may take quadratic time, and the meter could not stop it. */
  private static Object findPlain(Meter meter, String subject, String part, int from) {
    for (int start = from; start + part.length() <= subject.length(); start++) {
      int same = 0;
      while (same < part.length() && subject.charAt(start + same) == part.charAt(same)) {
        same++;
      }
      meter.step(1L + same / 4);
      if (same == part.length()) {
        return new Object[] {start + 1.0, (double) (start + same)};
      }
    }
    return NIL;
  }

  static Object match(Arguments args) {
    String subject = args.string(1);
    PatternMatcher matcher =
        new PatternMatcher(args.run(), subject, args.string(2), start(args, subject), true);
    return matcher.findNext() ? matcher.captures(1) : NIL;
  }

  private static int start(Arguments args, String subject) {
    long first = StringLibrary.position(args, 3, subject, 1);
    return (int) Math.min(Math.max(first - 1, 0), subject.length());
  }

  static Object matchAll(Arguments args) {
    args.meter().allocate(ITERATOR_BYTES);
    String subject = args.string(1);
    String pattern = args.string(2);
    long heldBytes = Meter.textBytes(subject, pattern);
    args.run().<Holder>keep(() -> heldBytes);
    PatternMatcher matcher = new PatternMatcher(args.run(), subject, pattern, 0, false);
    return new Builtin(
        args.run().nextId(), _ -> matcher.findNext() ? matcher.captures(1) : Values.NONE);
  }

  static Object replace(Arguments args) {
    String subject = args.string(1);
    PatternMatcher matcher = new PatternMatcher(args.run(), subject, args.string(2), 0, true);
    int countMax = args.integer(4, Integer.MAX_VALUE);
    Object rule = Values.isText(args.get(3)) ? args.string(3) : args.get(3);
    args.check(
        !(rule instanceof Nil || rule instanceof Boolean), 3, "string/function/table expected");
    Buffer out = new Buffer(args.meter());
    int copied = 0;
    int count = 0;
    for (; count < countMax && matcher.findNext(); count++) {
      out.add(subject.substring(copied, matcher.start()));
      if (rule instanceof String template) {
        expand(args.meter(), template, matcher, out);
      } else {
        out.add(lookUp(args.run(), rule, matcher));
      }
      copied = matcher.end();
    }
    out.add(subject.substring(copied));
    return new Object[] {out.finish(), (double) count};
  }

  private static void expand(Meter meter, String template, PatternMatcher matcher, Buffer out) {
    int position = 0;
    while (position < template.length()) {
      char c = template.charAt(position++);
      // A percent sign at the end escapes the zero byte that ends a string in C.
      char meant = c == '%' ? (char) Math.max(0, Ascii.at(template, position++)) : c;
      if (c == '%' && Ascii.isDigit(meant)) {
        out.add(
            meant == '0' ? matcher.whole() : Values.toText(meter, matcher.capture(meant - '1')));
      } else {
        out.add(meant);
      }
    }
  }

  private static String lookUp(Run run, Object rule, PatternMatcher matcher) {
    Object value =
        rule instanceof LuaTable
            ? Operations.index(run, rule, ValueOrigin.UNKNOWN, matcher.capture(0))
            : run.apply(rule, matcher.captures(1));
    if (!Values.isTrue(value)) {
      return matcher.whole();
    } else if (!Values.isText(value)) {
      throw run.error("invalid replacement value (a " + Values.type(value) + ")");
    }
    return Values.toText(run.meter(), value);
  }
}
