package io.flotilla.bench.stats;

import static io.flotilla.bench.stats.Verdict.CANNOT_TELL;
import static io.flotilla.bench.stats.Verdict.NOT_SLOWER;
import static io.flotilla.bench.stats.Verdict.SLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.common.math.Stats;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verdicts at 10 % on runs of a minute, whose neighbouring seconds share their noise. */
final class VerdictTest {
  private static final int SEEDS = 1_000;
  private static final double CORRELATION = 0.6;

  /** The relative deviations of a second within its run, and of a whole run. */
  private record Noise(double ofSecond, double ofRun) {
    Stats run(SplittableRandom random, double speed) {
      double level = speed * Math.exp(random.nextGaussian(0, ofRun));
      double fresh = ofSecond * Math.sqrt(1 - CORRELATION * CORRELATION);
      double noise = random.nextGaussian(0, ofSecond);
      double[] slices = new double[6];
      for (int second = 0; second < 60; second++) {
        noise = CORRELATION * noise + random.nextGaussian(0, fresh);
        slices[second / 10] += level * Math.exp(noise);
      }
      return Stats.of(slices);
    }

    Multiset<Verdict> verdicts(double speed, int baselines) {
      Multiset<Verdict> verdicts = EnumMultiset.create(Verdict.class);
      for (int seed = 0; seed < SEEDS; seed++) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Stats> earlier = Stream.generate(() -> run(random, 1)).limit(baselines).toList();
        verdicts.add(Verdict.of(Ratio.ofRuns(run(random, speed), earlier), 10));
      }
      return verdicts;
    }
  }

  @Test
  void aQuarterSlowerAndEqualAreToldApartFourTimesInFiveAndNeverConfused() {
    Multiset<Verdict> equal = new Noise(0.05, 0.02).verdicts(1, 1);
    Multiset<Verdict> slower = new Noise(0.05, 0.02).verdicts(0.75, 1);

    assertThat(equal.count(NOT_SLOWER)).isGreaterThanOrEqualTo(SEEDS * 4 / 5);
    assertThat(slower.count(SLOWER)).isGreaterThanOrEqualTo(SEEDS * 4 / 5);
    assertThat(equal.count(SLOWER) + slower.count(NOT_SLOWER)).isZero();
  }

  @Test
  void muchNoiseGivesNoAnswerRatherThanTheOpposite() {
    Noise noise = new Noise(0.15, 0.04);

    assertThat(noise.verdicts(1, 1).elementSet()).contains(CANNOT_TELL).doesNotContain(SLOWER);
    assertThat(noise.verdicts(0.75, 1).count(NOT_SLOWER)).isZero();
  }

  @Test
  void smoothRunsAtTheThresholdAreNotMistakenForPreciseOnes() {
    assertThat(new Noise(0.005, 0.02).verdicts(0.9, 1).count(CANNOT_TELL)).isGreaterThan(930);
  }

  @Test
  void severalBaselinesRevealThatRunsDifferWidely() {
    Noise noise = new Noise(0.02, 0.08);

    assertThat(noise.verdicts(1, 5).count(SLOWER))
        .isLessThan(noise.verdicts(1, 1).count(SLOWER) / 5);
  }

  @Test
  void theWorstVerdictGivesTheExitCode() {
    assertThat(Verdict.ofAll(List.of(NOT_SLOWER)).exitCode()).isZero();
    assertThat(Verdict.ofAll(List.of(NOT_SLOWER, CANNOT_TELL)).exitCode()).isEqualTo(5);
    assertThat(Verdict.ofAll(List.of(SLOWER, CANNOT_TELL)).exitCode()).isOne();
    assertThat(Verdict.ofAll(List.of())).isEqualTo(CANNOT_TELL);
    assertThat(Verdict.of(Ratio.UNKNOWN, 10)).isEqualTo(CANNOT_TELL);
  }
}
