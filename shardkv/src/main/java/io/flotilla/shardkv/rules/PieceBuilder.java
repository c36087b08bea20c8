package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvCommand.MovedRow;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.command.PieceCursor.Stage;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardState.FinalCounts;
import io.flotilla.shardkv.rules.state.Stamp;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * Cuts an exporting shard into pieces, while the shard keeps changing.
 *
 * <p>A plain scan would miss the writes to rows that it has already passed. The usual remedy is to
 * send a snapshot and then all changes since. But a snapshot exists on one replica only, so every
 * change of leader would restart the copy. This class reads only replicated state: the current
 * rows, and the list of changed keys in {@link ChangedKeys}.
 *
 * <p><b>Invariant:</b> after each piece, the destination has all changes up to the counter of its
 * {@link PieceCursor}, for all keys up to the cursor's key, and it has no later keys. So a piece
 * first carries the changes to rows that are already copied. It continues with new rows only if all
 * those changes fit. Any replica that has reached the counter can build the next piece, and the
 * destination never has to compare versions.
 *
 * <p>For example, the keys up to {@code m} are copied as of counter 100. A client then overwrites
 * {@code c} (101) and {@code t} (102). The next piece carries {@code c}, skips the change to {@code
 * t} because the scan will find it, and continues after {@code m} as of counter 102. Had it left
 * {@code c} out, nothing would notice: the final check compares the numbers of rows and bytes, and
 * an overwrite need not change them.
 *
 * <p>Session rows come last, after the freeze. A session can record a rejected write without
 * advancing the counter, so no cursor could show that such a record is missing.
 *
 * <p>Read-only; on the group's loop.
 */
public final class PieceBuilder {

  private final ShardStates states;
  private final ShardRows rows;
  private final ChangedKeys changes;
  private final int bytesMax;

  /**
   * Builds pieces with up to {@code bytesMax} bytes of changes plus as many bytes of new rows. One
   * row of each always fits.
   */
  public PieceBuilder(ShardStates states, ShardRows rows, int bytesMax) {
    this.states = states;
    this.rows = rows;
    this.changes = new ChangedKeys(rows, 0);
    this.bytesMax = bytesMax;
  }

  /**
   * The piece that starts at {@code from}, addressed to the destination. Empty if the shard is not
   * being exported, the cursor is invalid, or this replica is behind the cursor.
   */
  public Optional<KvCommand.Piece> next(int shard, ByteString from) throws StoreDamage {
    ShardState state = states.get(shard);
    ShardState.Transit transit = state.transit();
    Optional<PieceCursor> start = PieceCursor.decode(from).filter(at -> isContinued(state, at));
    if (start.isEmpty()) {
      return Optional.empty();
    }
    PieceCut cut = new PieceCut(start.get(), bytesMax);
    Namespace namespace = state.namespace(shard);
    Optional<FinalCounts> last = Optional.empty();
    if (takeChanges(namespace, cut)) {
      cut.at(new PieceCursor(cut.at().stage(), cut.at().after(), state.tally().counter()));
      cut.extend();
      last = goOn(state, namespace, cut);
    }
    GroupId destination = new GroupId(transit.peer(), transit.peerIncarnation());
    Stamp stamp = new Stamp(transit.move(), shard, transit.epoch(), destination);
    return Optional.of(new KvCommand.Piece(stamp, from, cut.at().encode(), cut.rows(), last));
  }

  /** Whether this replica has everything that follows {@code cursor}. */
  private static boolean isContinued(ShardState state, PieceCursor cursor) {
    if (!state.phase().leaves() || state.transit().isStuck()) {
      return false;
    }
    boolean knowsChanges =
        cursor.isStart()
            || (cursor.counter() >= state.transit().changes().trimmed()
                && cursor.counter() <= state.tally().counter());
    return switch (cursor.stage()) {
      case ROWS, CHANGES -> knowsChanges;
      case SESSIONS -> knowsChanges && state.phase() == Phase.FROZEN;
      case END -> false;
    };
  }

  /** Continues with new rows once the piece has all changes to copied rows. */
  private Optional<FinalCounts> goOn(ShardState state, Namespace namespace, PieceCut cut)
      throws StoreDamage {
    if (cut.at().stage() == Stage.ROWS && takeAll(namespace, RowKind.DATA, cut)) {
      cut.enter(Stage.CHANGES);
    }
    if (cut.at().stage() == Stage.CHANGES && state.phase() == Phase.FROZEN) {
      cut.enter(Stage.SESSIONS);
    }
    if (cut.at().stage() == Stage.SESSIONS && takeAll(namespace, RowKind.SESSION, cut)) {
      cut.enter(Stage.END);
      return Optional.of(state.tally().moved());
    }
    return Optional.empty();
  }

  /** Adds changes to copied rows while they fit; true if none is left. */
  private boolean takeChanges(Namespace namespace, PieceCut cut) throws StoreDamage {
    PieceCursor start = cut.at();
    if (start.isStart()) {
      return true; // Nothing is copied yet, so the scan will see all changes.
    }
    RowCursor cursor = changes.after(namespace, start.counter());
    while (cursor.next()) {
      ByteString key = cursor.row().value();
      long counter = cursor.row().counter();
      boolean isOver = start.stage() != Stage.ROWS || KeyOrder.compare(key, start.after()) <= 0;
      if (isOver && !takeChange(namespace, key, counter, cut)) {
        return false;
      }
      cut.at(new PieceCursor(start.stage(), start.after(), counter));
    }
    return true;
  }

  /** False if the piece is full. A key that changed again is sent with its later change. */
  private boolean takeChange(Namespace namespace, ByteString key, long counter, PieceCut cut)
      throws StoreDamage {
    Optional<Row> row = rows.get(namespace, RowKind.DATA, key).filter(r -> !r.isTombstone());
    if (row.isEmpty()) {
      return cut.take(new MovedRow(MovedRow.Kind.DELETED, key, ByteString.EMPTY, counter));
    }
    return row.get().counter() != counter
        || cut.take(new MovedRow(MovedRow.Kind.DATA, key, row.get()));
  }

  /** Adds rows of one kind while they fit; true if none is left. */
  private boolean takeAll(Namespace namespace, RowKind kind, PieceCut cut) throws StoreDamage {
    MovedRow.Kind moved = kind == RowKind.DATA ? MovedRow.Kind.DATA : MovedRow.Kind.SESSION;
    ByteString after = cut.at().after();
    RowCursor cursor = rows.scan(namespace, kind, after);
    while (cursor.next()) {
      ByteString key = cursor.key();
      if (key.equals(after) || cursor.row().isTombstone()) {
        continue;
      }
      if (!cut.take(new MovedRow(moved, key, cursor.row()))) {
        return false;
      }
      cut.at(new PieceCursor(cut.at().stage(), key, cut.at().counter()));
    }
    return true;
  }
}
