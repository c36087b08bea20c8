package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

import java.util.Locale;

/** The arithmetic operators. Negation takes its operand twice, as its metamethod does. */
public enum Arithmetic {
  ADD,
  SUB,
  MUL,
  DIV,
  MOD,
  POW,
  UNM;

  private static final int POWER_STEPS = 10;
  private static final int EXACT_POWER_OF_TEN_MAX = 22;

  private final String event = "__" + name().toLowerCase(Locale.ROOT);

  public Object apply(
      Run run, Object left, ValueOrigin leftOrigin, Object right, ValueOrigin rightOrigin) {
    Object leftNumber = Values.toNumber(run.meter(), left);
    if (leftNumber instanceof Double x && Values.toNumber(run.meter(), right) instanceof Double y) {
      return compute(run.meter(), x, y);
    }
    Object handler = Operations.eitherHandler(run, left, right, event);
    if (handler != NIL) {
      return run.apply(handler, left, right);
    }
    throw leftNumber == NIL
        ? run.wrongType("perform arithmetic on", left, leftOrigin)
        : run.wrongType("perform arithmetic on", right, rightOrigin);
  }

  public double compute(Meter meter, double x, double y) {
    return switch (this) {
      case ADD -> x + y;
      case SUB -> x - y;
      case MUL -> x * y;
      case DIV -> x / y;
      case MOD -> x - Math.floor(x / y) * y;
      case UNM -> -x;
      case POW -> power(meter, x, y);
    };
  }

  private static double power(Meter meter, double x, double y) {
    meter.step(POWER_STEPS);
    // In these cases C gives 1, and Java may give NaN.
    if (x == 1 || (x == -1 && Double.isInfinite(y))) {
      return 1;
    }
    // StrictMath may miss the last bit, but scripts expect that 10^-5 equals 1e-5.
    boolean isDecimalUnit = x == 10 && y < 0 && y >= -EXACT_POWER_OF_TEN_MAX && y == Math.rint(y);
    return isDecimalUnit ? 1 / StrictMath.pow(x, -y) : StrictMath.pow(x, y);
  }
}
