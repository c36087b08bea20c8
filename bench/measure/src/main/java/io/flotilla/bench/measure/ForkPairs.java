package io.flotilla.bench.measure;

import com.google.common.math.IntMath;
import com.google.common.primitives.Doubles;
import io.flotilla.bench.stats.Ratio;
import io.flotilla.bench.stats.Verdict;
import java.util.ArrayList;
import java.util.List;

/**
 * The rates of one benchmark in two builds. Each rate is that of a whole fork, because the
 * iterations of one JVM share its compiled code, and agree better than two JVMs do.
 *
 * <p>Each look at the interval is another chance for noise to end the comparison with a wrong
 * verdict. So it looks only when the pairs have doubled and at the end, and the looks share the
 * risk of one interval.
 */
record ForkPairs(List<Double> current, List<Double> previous, int looks) {
  /** Fewer pairs agree by chance too often. */
  private static final int PAIRS_MIN = 4;

  private static final int WARMUPS_MAX = 8;

  /** One build's benchmark. */
  interface Build {
    /** Measures in a new JVM, after this multiple of the usual warm-up. */
    JmhJar.Score fork(int warmups) throws Exception;
  }

  /**
   * Alternates forks until there is a verdict at the threshold {@code percent}. A pair in which a
   * compiler was busy does not count, and the later ones get a longer warm-up.
   */
  static ForkPairs take(Build current, Build previous, double percent, int pairsMax)
      throws Exception {
    ForkPairs pairs = new ForkPairs(new ArrayList<>(), new ArrayList<>(), looks(pairsMax));
    int warmups = 1;
    for (int pair = 0; pair < pairsMax && !pairs.isDecided(percent); pair++) {
      // The builds take turns at going first, so that a drift of the machine favours neither.
      boolean isCurrentFirst = pair % 2 == 0;
      JmhJar.Score first = (isCurrentFirst ? current : previous).fork(warmups);
      JmhJar.Score second = (isCurrentFirst ? previous : current).fork(warmups);
      if (first.isWarm() && second.isWarm()) {
        pairs.current.add((isCurrentFirst ? first : second).rate());
        pairs.previous.add((isCurrentFirst ? second : first).rate());
      } else {
        warmups = Math.min(2 * warmups, WARMUPS_MAX);
      }
    }
    return pairs;
  }

  private static int looks(int pairsMax) {
    int looks = 1;
    for (long pairs = PAIRS_MIN; pairs < pairsMax; pairs *= 2) {
      looks++;
    }
    return looks;
  }

  private boolean isDecided(double percent) {
    return IntMath.isPowerOfTwo(current.size())
        && Verdict.of(ratio(), percent) != Verdict.CANNOT_TELL;
  }

  /** The speed of the current build divided by that of the previous one. */
  Ratio ratio() {
    return current.size() < PAIRS_MIN
        ? Ratio.UNKNOWN
        : Ratio.of(Doubles.toArray(current), Doubles.toArray(previous), Ratio.RISK / looks);
  }
}
