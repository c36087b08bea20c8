package io.flotilla.shardkv.top;

import io.flotilla.internal.v1.Heat;
import io.flotilla.internal.v1.HeatOrBuilder;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What makes a key or a tag hot. Pure. */
public enum Measure {
  /** Reads and writes together. */
  CALLS,
  READS,
  WRITES,
  BYTES,
  CONFLICTS;

  public long of(HeatOrBuilder heat) {
    return switch (this) {
      case CALLS -> heat.getReads() + heat.getWrites();
      case READS -> heat.getReads();
      case WRITES -> heat.getWrites();
      case BYTES -> heat.getBytes();
      case CONFLICTS -> heat.getConflicts();
    };
  }

  /** The {@code limit} greatest by each measure, in the order of this one. */
  public List<Heat> hottest(Collection<Heat> all, int limit) {
    Set<Heat> chosen = new LinkedHashSet<>();
    for (Measure measure : values()) {
      all.stream()
          .filter(heat -> measure.of(heat) > 0)
          .sorted(measure.greatestFirst())
          .limit(limit)
          .forEach(chosen::add);
    }
    return chosen.stream().sorted(greatestFirst()).toList();
  }

  /** Adds {@code times} the counts of {@code more} to {@code sum}. */
  static Heat.Builder add(Heat.Builder sum, HeatOrBuilder more, long times) {
    return sum.setReads(sum.getReads() + times * more.getReads())
        .setWrites(sum.getWrites() + times * more.getWrites())
        .setBytes(sum.getBytes() + times * more.getBytes())
        .setConflicts(sum.getConflicts() + times * more.getConflicts());
  }

  private Comparator<Heat> greatestFirst() {
    return Comparator.<Heat>comparingLong(this::of).thenComparingLong(CALLS::of).reversed();
  }

  /** As it is written on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
