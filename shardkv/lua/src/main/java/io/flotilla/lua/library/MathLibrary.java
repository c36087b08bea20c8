package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Arithmetic;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Values;
import java.util.function.DoubleBinaryOperator;

/**
 * The library {@code math}. It uses {@link StrictMath}, whose results are the same in every JVM.
 */
final class MathLibrary {
  private static final int SERIES_STEPS = 20;

  private MathLibrary() {}

  static LuaTable create() {
    LuaTable math = LuaTable.library();
    math.set("pi", Math.PI);
    math.set("huge", Double.POSITIVE_INFINITY);
    math.define("abs", args -> Math.abs(args.number(1)));
    math.define("ceil", args -> Math.ceil(args.number(1)));
    math.define("floor", args -> Math.floor(args.number(1)));
    math.define("sqrt", args -> Math.sqrt(args.number(1)));
    math.define("deg", args -> args.number(1) / (Math.PI / 180));
    math.define("rad", args -> args.number(1) * (Math.PI / 180));
    math.define("min", args -> fold(args, (best, next) -> next < best ? next : best));
    math.define("max", args -> fold(args, (best, next) -> next > best ? next : best));
    math.define(
        "pow", args -> Arithmetic.POW.compute(args.meter(), args.number(1), args.number(2)));
    math.define("fmod", MathLibrary::remainder);
    math.define("mod", MathLibrary::remainder);
    math.define("modf", args -> wholeAndFraction(args.number(1)));
    math.define("frexp", args -> mantissaAndExponent(args.number(1)));
    math.define("ldexp", args -> Math.scalb(args.number(1), args.integer(2)));
    math.define("random", MathLibrary::random);
    math.define("randomseed", MathLibrary::seed);
    math.define("exp", args -> StrictMath.exp(forSeries(args)));
    math.define("log", args -> StrictMath.log(forSeries(args)));
    math.define("log10", args -> StrictMath.log10(forSeries(args)));
    math.define("sin", args -> StrictMath.sin(forSeries(args)));
    math.define("cos", args -> StrictMath.cos(forSeries(args)));
    math.define("tan", args -> StrictMath.tan(forSeries(args)));
    math.define("asin", args -> StrictMath.asin(forSeries(args)));
    math.define("acos", args -> StrictMath.acos(forSeries(args)));
    math.define("atan", args -> StrictMath.atan(forSeries(args)));
    math.define("atan2", args -> StrictMath.atan2(forSeries(args), args.number(2)));
    math.define("sinh", args -> StrictMath.sinh(forSeries(args)));
    math.define("cosh", args -> StrictMath.cosh(forSeries(args)));
    math.define("tanh", args -> StrictMath.tanh(forSeries(args)));
    return math;
  }

  /** Returns the first argument of a costly function, and charges that function. */
  private static double forSeries(Arguments args) {
    args.meter().step(SERIES_STEPS);
    return args.number(1);
  }

  private static double fold(Arguments args, DoubleBinaryOperator choice) {
    double best = args.number(1);
    for (int i = 2; i <= args.count(); i++) {
      best = choice.applyAsDouble(best, args.number(i));
    }
    return best;
  }

  private static Object remainder(Arguments args) {
    double divisor = args.number(2);
    double dividend = args.number(1);
    // The exact remainder takes a subtraction for each bit of the quotient.
    args.meter().step(Math.max(0, Math.getExponent(dividend) - Math.getExponent(divisor)));
    return dividend % divisor;
  }

  private static Object wholeAndFraction(double number) {
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    double fraction = Double.isInfinite(number) ? 0 : number - whole;
    return new Object[] {whole, Math.copySign(fraction, number)};
  }

  private static Object mantissaAndExponent(double number) {
    if (number == 0 || !Double.isFinite(number)) {
      return new Object[] {number, 0.0};
    }
    int shift = Math.abs(number) < Double.MIN_NORMAL ? Long.SIZE : 0;
    int exponent = Math.getExponent(Math.scalb(number, shift)) - shift + 1;
    return new Object[] {Math.scalb(number, -exponent), (double) exponent};
  }

  private static Object random(Arguments args) {
    double fraction = args.run().random().next();
    if (args.count() == 0) {
      return fraction;
    } else if (args.count() > 2) {
      throw args.run().error("wrong number of arguments");
    }
    double lowest = args.count() == 1 ? 1 : args.integer(1);
    double highest = args.integer(args.count());
    args.check(lowest <= highest, args.count(), "interval is empty");
    return Math.floor(fraction * (highest - lowest + 1)) + lowest;
  }

  private static Object seed(Arguments args) {
    args.run().random().seed(args.integer(1));
    return Values.NONE;
  }
}
