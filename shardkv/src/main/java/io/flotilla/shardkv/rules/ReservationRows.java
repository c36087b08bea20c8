package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The reservations and notes of served shards. They are rows of the session table, between leases
 * and locks, so they are checkpointed, compared, moved and salvaged as sessions are. On the group's
 * loop; only the rules change them.
 */
public final class ReservationRows {
  private static final byte TAG = (byte) 0xE0;

  /** The row of the reservation comes before those of the notes. */
  private static final int RESERVATION = 0;

  private final ShardStates states;
  private final ShardRows rows;

  /** Every write asks for its shard's reservation, so each is read once after the shard arrives. */
  private Reservation[] known = new Reservation[0];

  private long[] rowEpochs = new long[0];

  ReservationRows(ShardStates states, ShardRows rows) {
    this.states = states;
    this.rows = rows;
  }

  /** The reservation of a served shard. */
  public Reservation get(int shard) throws StoreDamage {
    ShardState state = states.get(shard);
    if (shard >= known.length) {
      known = Arrays.copyOf(known, states.bound());
      rowEpochs = Arrays.copyOf(rowEpochs, states.bound());
    }
    // SAFETY reservations-follow-their-shard: it may have been reserved while it was elsewhere
    forgetIfMoved(shard, state);
    if (known[shard] == null) {
      known[shard] = state.tally().sessions() == 0 ? Reservation.NONE : read(shard);
      rowEpochs[shard] = state.rowEpoch();
    }
    return known[shard];
  }

  private void forgetIfMoved(int shard, ShardState state) {
    if (rowEpochs[shard] != state.rowEpoch()) {
      known[shard] = null;
    }
  }

  /** A note of a served shard. */
  public Optional<ByteString> note(int shard, int number) throws StoreDamage {
    return rows.get(states.namespace(shard), RowKind.SESSION, key(number)).map(Row::value);
  }

  /** The answer to an ordinary write to a served shard; empty if the write may go on. */
  Optional<Answer.Kind> obstacle(int shard) throws StoreDamage {
    return switch (get(shard).use()) {
      case FREE -> Optional.empty();
      case RESTORE -> Optional.of(Answer.Kind.RESTORING);
      case STANDBY -> Optional.of(Answer.Kind.STANDBY);
      case DEMOTED -> Optional.of(Answer.Kind.DEMOTED);
    };
  }

  /** The caller has read the former reservation. */
  void set(int shard, Reservation reservation) throws StoreDamage {
    put(shard, RESERVATION, reservation.encode());
    known[shard] = reservation;
  }

  void put(int shard, int number, ByteString content) throws StoreDamage {
    if (note(shard, number).isEmpty()) {
      states.countSessions(shard, 1);
    }
    rows.put(states.namespace(shard), RowKind.SESSION, key(number), Row.of(content, 0));
  }

  void dropNotes(int shard) throws StoreDamage {
    List<ByteString> notes = new ArrayList<>();
    RowCursor cursor = rows.scan(states.namespace(shard), RowKind.SESSION, key(RESERVATION + 1));
    while (cursor.next() && cursor.key().byteAt(0) == TAG) {
      notes.add(cursor.key());
    }
    notes.forEach(key -> rows.remove(states.namespace(shard), RowKind.SESSION, key));
    states.countSessions(shard, -notes.size());
  }

  /** A row of the session table as a forced recovery imports it. */
  static ByteString recovered(ByteString key, ByteString value) {
    return key.equals(key(RESERVATION))
        ? Reservation.decode(value).map(found -> found.recovered().encode()).orElse(value)
        : value;
  }

  private Reservation read(int shard) throws StoreDamage {
    Optional<ByteString> stored = note(shard, RESERVATION);
    return stored.isEmpty()
        ? Reservation.NONE
        : Reservation.decode(stored.get())
            .orElseThrow(
                () -> new StoreDamage(states.namespace(shard).toString(), "reservation row"));
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(Limits.TRANSACTION_KEY_BYTES).put(TAG).putInt(number).array());
  }
}
