package io.flotilla.copies.mirror;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.Epochs;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import io.flotilla.v1.ReservedStepRequest.Rows;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The standby in the hands of one writer. An interval's changes are first staged as notes. Then the
 * cut is recorded, and only then are the changes applied, so whoever comes next can finish them.
 * One step at a time.
 */
final class Standby {
  /** Tells the memo from that of a restore. */
  private static final ByteString MARK = ByteString.copyFromUtf8("standby:");

  /** Each round of writes costs a log entry in every shard, however few rows it has. */
  private static final int NOTES_AT_ONCE = 8;

  final ReservedWriter writer;

  /** The cluster just after this writer has taken it. */
  final Site site;

  private final EventLoop loop;
  private final LatestRows open = new LatestRows();
  private StandbyState state;
  private long lowestCounter;
  private int notes;

  Standby(EventLoop loop, ReservedWriter writer, Site taken) {
    this.loop = loop;
    this.writer = writer;
    this.site = taken;
    this.state = taken.state().orElse(StandbyState.getDefaultInstance());
    // The shards of a demoted cluster become those of a standby when their counters are raised.
    this.lowestCounter =
        taken.standing().shards().stream()
            .mapToLong(shard -> shard.getPurpose() == Purpose.STANDBY ? shard.getCounter() : 0)
            .min()
            .orElseThrow();
  }

  /** Fences all earlier writers, and then reads what they have left. */
  static CompletableFuture<Standby> take(EventLoop loop, Site seen, ReservedWriter writer) {
    return seen.take(writer, Purpose.STANDBY).thenApply(taken -> new Standby(loop, writer, taken));
  }

  /** Empty if no mirror has written the memo. */
  static Optional<StandbyState> stateOf(ByteString memo) {
    return memo.startsWith(MARK)
        ? Optional.of(parse(StandbyState.parser(), memo.substring(MARK.size())))
        : Optional.empty();
  }

  /** The lineage that a promotion gives. A mirror of release 0.4.0 records none. */
  static Lineage lineageOf(StandbyState state) {
    return state.getLineage().isEmpty() && !state.getPrimary().isEmpty()
        ? Lineages.after(state.getPrimary(), Lineage.getDefaultInstance())
        : parse(Lineage.parser(), state.getLineage());
  }

  static <T> T parse(Parser<T> parser, ByteString stored) {
    try {
      return parser.parseFrom(stored);
    } catch (InvalidProtocolBufferException damaged) {
      throw lost();
    }
  }

  static StandbyRefusal lost() {
    return new StandbyRefusal("the standby has lost data of its own; set up a new one");
  }

  StandbyState state() {
    return state;
  }

  /** Continues from a state that must not be recorded, because the keys are not at its token. */
  void assume(StandbyState assumed) {
    state = assumed;
  }

  /** Tells a mirror that waits for this command that it may take over. */
  CompletableFuture<Void> handToMirror() {
    return record(state.toBuilder().setFinishedWriter(writer.id()).build());
  }

  /** Fails with NO_SPACE if any shard would refuse new data. No interval may be open. */
  CompletableFuture<Void> requireSpace() {
    int shards = site.standing().shards().size();
    return Futures.all(
            IntStream.rangeClosed(1, shards)
                .mapToObj(probe -> writer.putNote(probe, ByteString.EMPTY))
                .toList())
        .thenCompose(done -> writer.dropNotes(shards));
  }

  /** Makes all later versions higher than {@code floor}. */
  CompletableFuture<Void> raise(long floor) {
    return writer.reserve(Purpose.STANDBY, floor).thenRun(() -> lowestCounter = floor);
  }

  /** Keeps new versions far above the primary's, so that a switch-over needs no floor. */
  private CompletableFuture<Void> keepAhead() {
    // SAFETY standbys-stay-ahead: a version that was read at the primary must name no other value
    if (lowestCounter < state.getHighestVersion() + Epochs.CHANGES / 2) {
      return raise(state.getHighestVersion() + Epochs.CHANGES);
    }
    return Steps.done();
  }

  CompletableFuture<Void> record(StandbyState next) {
    boolean isReached = next.getPhase() != StandbyState.Phase.COPYING && next.getStaged() == 0;
    return writer
        .remember(MARK.concat(next.toByteString()), next.getCutMs(), isReached)
        .thenRun(() -> state = next);
  }

  /** Finishes the interval that an earlier writer has recorded, and drops one that it has not. */
  CompletableFuture<Void> recover() {
    open.clear();
    notes = 0;
    // SAFETY staged-intervals-are-finished: the keys may hold half a transaction
    boolean isUnfinished = state.getStaged() > 0;
    CompletableFuture<Void> finished = isUnfinished ? apply(List.of()) : Steps.done();
    return finished.thenCompose(done -> writer.dropNotes(Integer.MAX_VALUE));
  }

  /** Adds changes to the open interval. */
  CompletableFuture<Void> stage(List<ReservedRow> rows) {
    rows.forEach(open::add);
    return open.isFull() ? put(open.takeNotes()) : Steps.done();
  }

  private CompletableFuture<Void> put(List<Rows> contents) {
    return Steps.each(
        loop,
        Lists.partition(contents, NOTES_AT_ONCE).iterator(),
        round -> Futures.all(round.stream().map(this::put).toList()).thenAccept(done -> {}));
  }

  private CompletableFuture<Void> put(Rows content) {
    return writer.putNote(++notes, content.toByteString());
  }

  /** Closes the open interval with the cut in {@code next}, and applies it. */
  CompletableFuture<Void> commit(StandbyState next) {
    List<Rows> last = open.takeNotes();
    return put(last)
        .thenCompose(done -> record(next.toBuilder().setStaged(notes).build()))
        .thenCompose(done -> notes == 0 ? keepAhead() : apply(last))
        .thenCompose(done -> writer.dropNotes(notes))
        .thenRun(() -> notes = 0);
  }

  /**
   * Changes hold whole values, so it does no harm that some were applied before.
   *
   * @param last the contents of the last notes, which need not be read
   */
  private CompletableFuture<Void> apply(List<Rows> last) {
    StandbyState staged = state;
    int unknown = staged.getStaged() - last.size();
    IntFunction<CompletableFuture<Rows>> content =
        at ->
            at < unknown ? read(at + 1) : CompletableFuture.completedFuture(last.get(at - unknown));
    Iterator<List<Integer>> rounds =
        Iterators.partition(IntStream.range(0, staged.getStaged()).iterator(), NOTES_AT_ONCE);
    return keepAhead()
        .thenCompose(
            done ->
                Steps.each(
                    loop, rounds, round -> write(round.stream().map(content::apply).toList())))
        .thenCompose(done -> record(staged.toBuilder().clearStaged().build()));
  }

  private CompletableFuture<Rows> read(int note) {
    return writer
        .note(note)
        .thenApply(found -> parse(Rows.parser(), found.orElseThrow(Standby::lost)));
  }

  private CompletableFuture<Void> write(List<CompletableFuture<Rows>> contents) {
    return Futures.all(contents)
        .thenApply(all -> all.stream().flatMap(rows -> rows.getRowsList().stream()).toList())
        .thenCompose(writer::write);
  }
}
