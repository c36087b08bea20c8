package io.flotilla.bench.load;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The shares of the operations in a load, such as {@code get=80,put=15,scan=5}. Immutable. */
public final class Mix {
  private static final Pattern SHARE = Pattern.compile("([^=]+?)\\s*=\\s*(.*?)\\s*%?");
  private static final int DECIMALS = 4;
  private static final String PERCENT = "[0-9]{1,3}(\\.[0-9]{1,4})?|\\.[0-9]{1,4}";
  private static final int WHOLE = 1_000_000;

  private final List<Step> steps;

  /** The share of each step, in millionths. */
  private final int[] shares;

  private Mix(Map<Step, Integer> shares) {
    this.steps = List.copyOf(shares.keySet());
    this.shares = Ints.toArray(shares.values());
  }

  /**
   * Reads percentages that add up to 100. A plus sign separates them as a comma does, because JMH
   * splits its parameters at commas.
   *
   * @throws IllegalArgumentException with one line that names the cause
   */
  public static Mix parse(String text) {
    Map<Step, Integer> shares = new EnumMap<>(Step.class);
    for (String part : text.split("[,+]")) {
      Matcher share = SHARE.matcher(part.strip());
      checkArgument(share.matches(), "--mix needs shares such as get=80,put=20, not '%s'", part);
      Step step = Step.named(share.group(1));
      checkArgument(
          share.group(2).matches(PERCENT),
          "the share of %s in --mix must be 0 to 100 with at most 4 decimals, not '%s'",
          step.word(),
          share.group(2));
      int millionths = new BigDecimal(share.group(2)).movePointRight(DECIMALS).intValueExact();
      checkArgument(shares.put(step, millionths) == null, "--mix has %s twice", step.word());
    }
    int sum = shares.values().stream().mapToInt(Integer::intValue).sum();
    checkArgument(sum == WHOLE, "the shares of --mix add up to %s, not 100", percent(sum));
    return new Mix(Maps.filterValues(shares, share -> share > 0));
  }

  /** The steps with a share above 0. */
  List<Step> steps() {
    return steps;
  }

  Step next(RandomGenerator random) {
    int index = 0;
    for (int left = random.nextInt(WHOLE); left >= shares[index]; index++) {
      left -= shares[index];
    }
    return steps.get(index);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Mix mix && steps.equals(mix.steps) && Arrays.equals(shares, mix.shares);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(shares);
  }

  /** The same text for equal mixes, however they were typed. */
  @Override
  public String toString() {
    return steps.stream()
        .map(step -> step.word() + "=" + percent(shares[steps.indexOf(step)]))
        .collect(Collectors.joining(","));
  }

  private static String percent(int millionths) {
    return BigDecimal.valueOf(millionths, DECIMALS).stripTrailingZeros().toPlainString();
  }
}
