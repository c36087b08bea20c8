package io.flotilla.shardkv.digest;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.state.Eras;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;

/** The digest of one shard on one replica. On the group's loop. */
public final class ShardSum {
  private final EffectChain rows = new EffectChain(0);
  private final EffectChain sessions = new EffectChain(0);
  private final EffectChain counters = new EffectChain(0);
  private long rowCount;
  private long sessionCount;

  /** Starts a digest with the shard's {@code state} and no rows. */
  ShardSum(ShardState state) {
    ShardState.Tally tally = state.tally();
    long[] words = {
      state.phase().code(),
      state.fence(),
      state.epoch(),
      state.rowEpoch(),
      state.transit().move(),
      state.transit().epoch(),
      tally.counter(),
      tally.expireBefore(),
      tally.rows(),
      tally.bytes(),
      tally.sessions()
    };
    for (long word : words) {
      counters.mix(word);
    }
    if (!tally.time().equals(ShardTime.UNUSED)) {
      counters.mix(tally.time().now());
      counters.mix(tally.time().nextDue());
      counters.mix(tally.time().lastLease());
    }
    if (!tally.eras().equals(Eras.NONE)) {
      counters.mix(tally.eras().encode());
    }
    if (tally.time().provisionalUntil() != 0) {
      counters.mix(tally.time().provisionalUntil());
    }
  }

  void add(RowKind kind, ByteString key, Row row) {
    EffectChain chain = kind == RowKind.DATA ? rows : sessions;
    chain.mix(key);
    chain.mix(row.value());
    chain.mix(row.counter());
    chain.mix(row.lifetime());
    chain.mix(row.isTombstone() ? 1 : 0);
    if (kind == RowKind.DATA) {
      rowCount++;
    } else {
      sessionCount++;
    }
  }

  /** The hash of the rows, including tombstones. */
  public long rows() {
    return rows.value();
  }

  /** The hash of the session rows. */
  public long sessions() {
    return sessions.value();
  }

  /** The hash of the shard's phase, epochs and counters. */
  public long counters() {
    return counters.value();
  }

  /** How many rows. */
  public long rowCount() {
    return rowCount;
  }

  /** How many session rows. */
  public long sessionCount() {
    return sessionCount;
  }
}
