package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.request.Requests;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Where a watch resumes: a position for each watched shard of one cluster, with the history to
 * which it belongs. {@link #toString} and {@link #parse} convert it to and from URL-safe text.
 * Immutable.
 */
public final class WatchToken {
  private final TokenText base;

  /** Every change has a token, so tokens share their base and list only what has moved since. */
  private final Optional<Step> last;

  private record Step(int shard, long position, int era, int depth, Optional<Step> previous) {}

  private WatchToken(TokenText base, Optional<Step> last) {
    this.base = base;
    this.last = last;
  }

  /** The token for consecutive shards of a cluster. Public for test fakes. */
  public static WatchToken of(String cluster, int firstShard, long... positions) {
    return of(cluster, firstShard, positions, new int[positions.length]);
  }

  /** The same with the era of each position, or 0 if that is unknown. */
  @Internal
  public static WatchToken of(String cluster, int firstShard, long[] positions, int[] eras) {
    return new WatchToken(
        new TokenText(cluster.hashCode(), firstShard, positions.clone(), eras.clone()),
        Optional.empty());
  }

  /**
   * Reads the text of a token.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the text is damaged or no token
   */
  public static WatchToken parse(String text) {
    return new WatchToken(TokenText.decode(text.strip()), Optional.empty());
  }

  /**
   * The positions of {@code count} consecutive shards.
   *
   * @throws FlotillaException TOO_OLD if the token is of another cluster, as after a restore, and
   *     INVALID_ARGUMENT if it lacks a shard
   */
  public long[] positions(String cluster, int firstShard, int count) {
    if (base.cluster != cluster.hashCode()) {
      throw new FlotillaException(
          FlotillaException.Code.TOO_OLD, "too old: the token belongs to another cluster");
    }
    int from = firstShard - base.firstShard;
    if (from < 0 || from + count > base.positions.length) {
      throw Requests.invalid("the token belongs to a watch of other keys");
    }
    return Arrays.copyOfRange(flat().positions, from, from + count);
  }

  /** How many shards it has positions for. */
  @Internal
  public int shardCount() {
    return base.positions.length;
  }

  /** The eras of the {@link #positions}. */
  @Internal
  public int[] eras(int firstShard, int count) {
    int from = firstShard - base.firstShard;
    return Arrays.copyOfRange(flat().eras, from, from + count);
  }

  /**
   * Says why a scan or cut that began after this token existed must be of another history, if their
   * positions show that.
   */
  @Internal
  public Optional<String> undoneBy(WatchToken later) {
    TokenText own = flat();
    for (int at = 0; at < own.positions.length && isOfClusterOf(later); at++) {
      int shard = own.firstShard + at;
      int order = Long.compare(own.positions[at], later.positionOf(shard));
      if (order > 0 || (order == 0 && EraMarks.differ(own.eras[at], later.base.eras[shard]))) {
        return Optional.of(otherHistory(shard, own.positions[at]));
      }
    }
    return Optional.empty();
  }

  /** The message of the gap at a position that the cluster has lost. */
  @Internal
  public static String otherHistory(int shard, long position) {
    return "too old: version "
        + position
        + " of shard "
        + shard
        + " is of another history; the cluster has gone back to an older copy of its data";
  }

  /** Whether two tokens of scans name the same eras, so that both or neither can be undone. */
  @Internal
  public boolean hasErasOf(WatchToken other) {
    return Arrays.equals(base.eras, other.base.eras);
  }

  /** Whether a change came before this token of a scan. */
  @Internal
  public boolean includes(ByteString key, long version) {
    long[] positions = base.positions;
    return version <= positions[KeySlot.shard(key, positions.length)];
  }

  /** Whether no shard of this token is behind {@code goal}, which is the token of a scan. */
  @Internal
  public boolean hasReached(WatchToken goal) {
    long[] own = flat().positions;
    return isOfClusterOf(goal)
        && IntStream.range(0, own.length)
            .allMatch(at -> own[at] >= goal.positionOf(base.firstShard + at));
  }

  boolean isOfClusterOf(WatchToken other) {
    return base.cluster == other.base.cluster;
  }

  /** The position of a shard in this token of a scan. */
  long positionOf(int shard) {
    return base.positions[shard];
  }

  /** This token with a higher position for one shard, in amortized constant time. */
  WatchToken with(int shard, long position, int era) {
    int depth = last.map(Step::depth).orElse(0) + 1;
    WatchToken next =
        new WatchToken(base, Optional.of(new Step(shard, position, era, depth, last)));
    return depth < base.positions.length ? next : new WatchToken(next.flat(), Optional.empty());
  }

  /** The memory of a parsed token. */
  long sizeBytes() {
    return (long) (Long.BYTES + Integer.BYTES) * base.positions.length;
  }

  private TokenText flat() {
    long[] positions = base.positions.clone();
    int[] eras = base.eras.clone();
    BitSet moved = new BitSet();
    for (Optional<Step> step = last; step.isPresent(); step = step.get().previous()) {
      int at = step.get().shard() - base.firstShard;
      // The newest step of a shard comes first.
      if (!moved.get(at)) {
        moved.set(at);
        positions[at] = step.get().position();
        eras[at] = step.get().era();
      }
    }
    return new TokenText(base.cluster, base.firstShard, positions, eras);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WatchToken && toString().equals(other.toString());
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    return flat().encode();
  }
}
