package io.flotilla.client.cut;

import io.flotilla.client.Internal;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.EraMark;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The modification counters that all shards had at one instant. A change belongs to the cut if its
 * version is at most the position of its shard. A cut holds each transaction entirely or not at
 * all, and every write that was acknowledged before it was asked for. Immutable.
 */
public final class Cut {
  private final String cluster;
  private final Instant time;
  private final long[] positions;
  private final int[] eras;
  private final List<EraMark> entered;

  private Cut(String cluster, Instant time, long[] positions, int[] eras, List<EraMark> entered) {
    this.cluster = cluster;
    this.time = time;
    this.positions = positions;
    this.eras = eras;
    this.entered = entered;
  }

  /** A cut with one position for each shard. Public for stored cuts and for test fakes. */
  public static Cut of(String cluster, Instant time, long... positions) {
    return new Cut(cluster, time, positions.clone(), new int[positions.length], List.of());
  }

  /** This cut with the era of each position. Those that are missing are unknown. */
  @Internal
  public Cut withEras(int... ofPositions) {
    return new Cut(cluster, time, positions, Arrays.copyOf(ofPositions, positions.length), entered);
  }

  /** This cut as a feed has reached it; see {@link #entered}. */
  @Internal
  public Cut withEntered(List<EraMark> marks) {
    return new Cut(cluster, time, positions, eras, List.copyOf(marks));
  }

  /** The era of each position, which names its history; 0 if it is unknown. */
  @Internal
  public int[] eras() {
    return eras.clone();
  }

  /** The eras that a feed of all keys has entered since its previous cut. */
  @Internal
  public List<EraMark> entered() {
    return entered;
  }

  /** Starts a watch with the first change after the cut. */
  public WatchToken token() {
    return WatchToken.of(cluster, 0, positions, eras);
  }

  /**
   * The time just after the cut's instant, by the clocks of one group's voters. So no write that
   * began after this time is in the cut, even if one of three clocks is wrong. A later cut may have
   * an earlier time if the clocks differ or are slow to answer, but never a lower position. On a
   * standby, it is the time of the primary's cut that the keys have reached.
   */
  public Instant time() {
    return time;
  }

  /** The id of the cluster. */
  public String cluster() {
    return cluster;
  }

  /** How many shards the cluster has. */
  public int shardCount() {
    return positions.length;
  }

  /** The version of the last change of {@code shard} that belongs to the cut. */
  public long position(int shard) {
    return positions[shard];
  }

  /** A copy of the positions of all shards. */
  public long[] positions() {
    return positions.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Cut cut
        && cluster.equals(cut.cluster)
        && time.equals(cut.time)
        && Arrays.equals(positions, cut.positions)
        && Arrays.equals(eras, cut.eras);
  }

  @Override
  public int hashCode() {
    return Objects.hash(cluster, time, Arrays.hashCode(positions));
  }

  @Override
  public String toString() {
    return "cut of " + time + " at " + token();
  }
}
