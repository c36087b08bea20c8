package io.flotilla.shardkv.expiry;

import io.flotilla.shardkv.rules.command.Outage;
import io.flotilla.shardkv.rules.state.TimeBounds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The outages of other groups that came here with their shards. They are in wall time, like the
 * deadlines that came with them. Owned by the loop.
 */
final class ArrivedOutages {
  /** Each with the time of its arrival on the monotonic clock. */
  private final Map<Outage, Long> arrivals = new LinkedHashMap<>();

  void add(List<Outage> arrived, long nanos) {
    arrived.forEach(outage -> arrivals.putIfAbsent(outage, nanos));
    if (arrivals.size() > Outage.COUNT_MAX) {
      arrivals.keySet().retainAll(merge(List.copyOf(arrivals.keySet()), List.of()));
    }
  }

  /** The group's {@code own} outages together with those that still give a lease time. */
  List<Outage> with(List<Outage> own, TimeBounds now, long nanos) {
    if (arrivals.isEmpty()) {
      return own;
    }
    List<Outage> current = new ArrayList<>();
    for (Outage outage : List.copyOf(arrivals.keySet())) {
      // An end after the arrival comes from a wrong clock.
      long arrival = now.latest() - (nanos - arrivals.getOrDefault(outage, nanos)) / 1_000_000;
      long end = Math.max(0, Math.min(outage.end(), arrival));
      if (end + outage.lengthMillis() > now.earliest()) {
        current.add(new Outage(end, outage.lengthMillis()));
      } else {
        arrivals.remove(outage);
      }
    }
    return merge(own, current);
  }

  /** Leaves out each outage that another one covers, and then the oldest, to fit a command. */
  static List<Outage> merge(List<Outage> some, List<Outage> others) {
    List<Outage> newestFirst =
        Stream.concat(some.stream(), others.stream())
            .sorted(
                Comparator.comparingLong(Outage::end)
                    .thenComparingLong(Outage::lengthMillis)
                    .reversed())
            .toList();
    List<Outage> kept = new ArrayList<>();
    long longest = 0;
    for (Outage outage : newestFirst) {
      if (outage.lengthMillis() > longest && kept.size() < Outage.COUNT_MAX) {
        longest = outage.lengthMillis();
        kept.add(outage);
      }
    }
    return kept;
  }
}
