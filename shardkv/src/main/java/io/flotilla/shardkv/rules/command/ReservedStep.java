package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.rules.state.StoredLineage;
import io.flotilla.shardkv.store.row.Lifetime;
import java.util.List;
import java.util.Optional;

/** What the only writer of a shard asks for. {@code ReservationRules} applies it. Immutable. */
public sealed interface ReservedStep {
  /**
   * Reserves a free shard, or takes it over from a lower writer.
   *
   * @param seen the {@link Reservation#writer} that a free shard must still have
   * @param lineage replaces that of the shard, if present
   */
  record Reserve(Reservation.Use use, long seen, long floor, Optional<StoredLineage> lineage)
      implements ReservedStep {}

  /** Changes keys, in order. */
  record Write(List<Entry> entries) implements ReservedStep {}

  /** The new state of one key; without a value, the key is removed. */
  record Entry(ByteString key, Optional<ByteString> value, long expiresAt, boolean isCollection) {

    public Lifetime lifetime() {
      return Lifetime.until(expiresAt).ofCollection(isCollection);
    }
  }

  /** Replaces the memo and the moment, and says whether the keys are exactly at that moment. */
  record Remember(ByteString memo, long momentMillis, boolean isMoment) implements ReservedStep {}

  /** Stores a hidden row. */
  record PutNote(int number, ByteString content) implements ReservedStep {}

  /** Removes all notes. */
  record DropNotes() implements ReservedStep {}

  /**
   * Ends some leases. Their keys stay until the deadlines that the leases had.
   *
   * @param marksRewrites whether the keys keep their written versions; false only in old logs
   */
  record EndLeases(boolean marksRewrites) implements ReservedStep {}

  /** Opens the shard to all writers, and removes its notes. */
  record Release(long floor, Optional<StoredLineage> lineage) implements ReservedStep {}
}
