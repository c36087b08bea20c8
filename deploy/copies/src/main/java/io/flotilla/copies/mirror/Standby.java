package io.flotilla.copies.mirror;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.Standing;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import io.flotilla.v1.ReservedStepRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The standby in the hands of one writer. An interval's changes are first staged as notes. Then the
 * cut is recorded, and only then are the changes applied, so whoever comes next can finish them.
 * One step at a time.
 */
final class Standby {
  /** Tells the memo from that of a restore. */
  private static final ByteString MARK = ByteString.copyFromUtf8("standby:");

  private static final int NOTE_BYTES = 512 << 10;

  /** Each round of writes costs a log entry in every shard, however few rows it has. */
  private static final int NOTES_AT_ONCE = 8;

  /** The framing of a row in a note. */
  private static final int ROW_BYTES = 4;

  final ReservedWriter writer;

  /** The reservations just after this writer has taken them. */
  final Standing taken;

  private final EventLoop loop;
  private Optional<StandbyState> state;
  private ReservedStepRequest.Rows.Builder note = ReservedStepRequest.Rows.newBuilder();
  private int noteBytes;
  private int notes;

  private Standby(EventLoop loop, ReservedWriter writer, Standing taken) {
    this.loop = loop;
    this.writer = writer;
    this.taken = taken;
    this.state = stateOf(taken.memo());
  }

  /** Fences all earlier writers, and then reads what they have left. */
  static CompletableFuture<Standby> take(
      EventLoop loop, Reservations reservations, ReservedWriter writer) {
    return writer
        .reserve(Purpose.STANDBY, 0)
        .thenCompose(done -> reservations.look())
        .thenApply(taken -> new Standby(loop, writer, taken));
  }

  /** Empty if no mirror has written the memo. */
  static Optional<StandbyState> stateOf(ByteString memo) {
    try {
      return memo.startsWith(MARK)
          ? Optional.of(StandbyState.parseFrom(memo.substring(MARK.size())))
          : Optional.empty();
    } catch (InvalidProtocolBufferException damaged) {
      throw lost();
    }
  }

  static StandbyRefusal lost() {
    return new StandbyRefusal("the standby has lost data of its own; set up a new one");
  }

  Optional<StandbyState> state() {
    return state;
  }

  CompletableFuture<Void> record(StandbyState next) {
    boolean isReached = next.getPhase() != StandbyState.Phase.COPYING && next.getStaged() == 0;
    return writer
        .remember(MARK.concat(next.toByteString()), next.getCutMs(), isReached)
        .thenRun(() -> state = Optional.of(next));
  }

  /** Finishes the interval that an earlier writer has recorded, and drops one that it has not. */
  CompletableFuture<Void> recover() {
    // SAFETY staged-intervals-are-finished: the keys may hold half a transaction
    boolean isUnfinished = state.orElseThrow().getStaged() > 0;
    CompletableFuture<Void> finished = isUnfinished ? apply() : Steps.done();
    return finished.thenCompose(done -> writer.dropNotes(Integer.MAX_VALUE));
  }

  /** Adds changes to the open interval. */
  CompletableFuture<Void> stage(List<ReservedRow> rows) {
    ArrayDeque<ReservedRow> left = new ArrayDeque<>(rows);
    return Steps.repeat(
        loop,
        () -> {
          while (!left.isEmpty() && fits(left.element())) {
            noteBytes += left.element().getSerializedSize() + ROW_BYTES;
            note.addRows(left.remove());
          }
          return left.isEmpty()
              ? CompletableFuture.completedFuture(false)
              : flush().thenApply(done -> true);
        });
  }

  private boolean fits(ReservedRow row) {
    return noteBytes == 0 || noteBytes + row.getSerializedSize() <= NOTE_BYTES;
  }

  private CompletableFuture<Void> flush() {
    if (noteBytes == 0) {
      return Steps.done();
    }
    ByteString content = note.build().toByteString();
    note = ReservedStepRequest.Rows.newBuilder();
    noteBytes = 0;
    return writer.putNote(++notes, content);
  }

  /** Closes the open interval with the cut in {@code next}, and applies it. */
  CompletableFuture<Void> commit(StandbyState next) {
    return flush()
        .thenCompose(done -> record(next.toBuilder().setStaged(notes).build()))
        .thenCompose(done -> notes == 0 ? Steps.done() : apply())
        .thenCompose(done -> writer.dropNotes(notes))
        .thenRun(() -> notes = 0);
  }

  /** Changes hold whole values, so it does no harm that some were applied before. */
  private CompletableFuture<Void> apply() {
    StandbyState staged = state.orElseThrow();
    Iterator<List<Integer>> rounds =
        Iterators.partition(IntStream.rangeClosed(1, staged.getStaged()).iterator(), NOTES_AT_ONCE);
    return Steps.repeat(
            loop,
            () ->
                read(rounds.next()).thenCompose(writer::write).thenApply(done -> rounds.hasNext()))
        .thenCompose(done -> record(staged.toBuilder().clearStaged().build()));
  }

  /** Reads notes side by side, and returns their rows in order. */
  private CompletableFuture<List<ReservedRow>> read(List<Integer> numbers) {
    CompletableFuture<List<ReservedRow>> rows =
        CompletableFuture.completedFuture(new ArrayList<>());
    for (int number : numbers) {
      rows =
          rows.thenCombine(
              writer.note(number),
              (earlier, found) -> {
                earlier.addAll(rowsOf(found.orElseThrow(Standby::lost)));
                return earlier;
              });
    }
    return rows;
  }

  private static List<ReservedRow> rowsOf(ByteString note) {
    try {
      return ReservedStepRequest.Rows.parseFrom(note).getRowsList();
    } catch (InvalidProtocolBufferException damaged) {
      throw lost();
    }
  }
}
