package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.ApplyBatch;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotParts;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import io.flotilla.raft.StateMachine.Room;
import io.flotilla.raft.StateMachine.Thrift;
import io.flotilla.shardkv.digest.ChainMarks;
import io.flotilla.shardkv.digest.ChainPoint;
import io.flotilla.shardkv.digest.DigestRun;
import io.flotilla.shardkv.digest.DigestRuns;
import io.flotilla.shardkv.digest.EffectChain;
import io.flotilla.shardkv.rules.CheckpointMeta;
import io.flotilla.shardkv.rules.GroupRules;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.PartRules;
import io.flotilla.shardkv.rules.ShardStates;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardStatus;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.StoreStats;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state machine of a data group. It passes committed commands to the rules and offers reads to
 * the packages above. Rows and shard states share one store, so a checkpoint has both at the same
 * log position.
 *
 * <p>On the group's loop. Reads show the last applied state. The caller decides whether a client
 * may see it, and checks the shard's phase in the same loop step. Store corruption found during
 * apply stops the group; a read throws it as {@link StoreDamage}.
 */
public final class KvMachine implements StateMachine<KvResult> {
  /** A step ends with the entry that has read and written so much, like a prefetch. */
  private static final long STEP_BYTES = 8 << 20;

  private final GroupId group;
  private final KvStore store;
  private final MoveSizes sizes;
  private final StoreRows rows;
  private final ShardReads reads;
  private final MachineListeners listeners = new MachineListeners();
  private final ShardEvents events = listeners.shards;
  private final DamageGuard guard = new DamageGuard();
  private final ChainMarks marks = new ChainMarks();
  private final DigestRuns digests = new DigestRuns();
  private final CommandQueue queue = new CommandQueue();
  private ShardStates states;
  private GroupRules rules;
  private LogPosition applied = LogPosition.ZERO;
  private Optional<DiskException> checkpointFailure = Optional.empty();

  /** The first entry that the last prefetch has left for the next one. */
  private long unfetched = Long.MAX_VALUE;

  private boolean isWhole;
  private long snapshotIndex;
  private boolean isOutvoted;
  private boolean isClosed;

  /** Resumes from the checkpoint that {@code store} was opened with. */
  public KvMachine(GroupId group, KvStore store, MoveSizes sizes) {
    this.group = group;
    this.store = store;
    this.sizes = sizes;
    this.rows = new StoreRows(store);
    this.reads = new ShardReads(() -> states, store, rows, guard);
    this.isWhole = store.lost().isEmpty();
    // SAFETY copies-stay-known: after a restart, a copy would count as a second witness
    this.snapshotIndex = store.recoveredSnapshotIndex();
    this.states = load();
    this.rules = newRules();
  }

  /** Takes those who observe this machine. */
  public MachineListeners listeners() {
    return listeners;
  }

  /** Sets the listener that is called once, when this machine {@link #isDamaged}. */
  public void onDamage(Consumer<StoreDamage> listener) {
    guard.listen(listener);
    store.onDamage(guard::lost);
  }

  @Override
  public SnapshotHeader recovered() {
    return store.recovered();
  }

  @Override
  public Optional<LogPosition> lost() {
    return store.lost();
  }

  @Override
  public void regained() {
    isWhole = true;
    store.regained();
  }

  @Override
  public boolean prefetch(List<Entry> commands, Runnable then) {
    queue.clear();
    int covered = queue.addSome(commands);
    unfetched = covered < commands.size() ? commands.get(covered).index() : Long.MAX_VALUE;
    return guard.damage().isEmpty() && newPrefetch(then).begin(queue.commands(), this::isOpen);
  }

  private Prefetch newPrefetch(Runnable then) {
    return new Prefetch(states, rules.runs(), store, listeners.previous(), then);
  }

  @Override
  public void apply(ApplyBatch<KvResult> batch) {
    apply(batch, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  @Override
  public LogPosition applyStep(ApplyBatch<KvResult> batch) {
    return apply(batch, STEP_BYTES, unfetched);
  }

  @Override
  public boolean isCongested() {
    return listeners.areBehind();
  }

  private LogPosition apply(ApplyBatch<KvResult> batch, long bytesMax, long endIndex) {
    long bytesBefore = rows.workBytes();
    LogPosition last = batch.last();
    for (Entry entry : batch.commands()) {
      // Each of these small entries may copy a large value, or pass many keys.
      if (rows.workBytes() - bytesBefore >= bytesMax || entry.index() >= endIndex) {
        last = applied;
        break;
      }
      marks.passed(entry.index() - 1, chain());
      KvResult result;
      try {
        result = guard.ask(() -> apply(entry));
      } catch (StoreDamage found) {
        return last;
      }
      applied = entry.position();
      events.mixInto(rows.chain());
      events.publish();
      batch.answers().answer(entry, result);
    }
    applied = last;
    marks.passed(applied.index(), chain());
    listeners.batchApplied();
    return last;
  }

  private KvResult apply(Entry entry) throws StoreDamage {
    Optional<KvCommand> command = queue.take(entry);
    if (command.isEmpty()) {
      // SAFETY unknown-command-stops: skipping it would make this replica diverge
      Check.that(
          KvCommandCodec.isKnown(entry.data()),
          "the log has a command that this release does not know: install a newer one");
      return new KvResult.Refused(KvResult.Reason.MALFORMED);
    }
    if (command.get().bare() instanceof KvCommand.Digest step) {
      return digests.step(states, rows, store, step, entry.index());
    }
    if (command.get() instanceof KvCommand.Piece piece) {
      return applyPiece(piece);
    }
    KvResult result = rules.apply(command.get());
    if (command.get().bare() instanceof KvCommand.Mutate operation) {
      listeners.operationApplied(operation, result);
    }
    return result;
  }

  private KvResult applyPiece(KvCommand.Piece piece) throws StoreDamage {
    Phase before = shard(piece.stamp().shard()).phase();
    KvResult result = rules.apply(piece);
    if (before == Phase.STAGING && shard(piece.stamp().shard()).phase() == Phase.READY) {
      listeners.outagesArrived(piece.outages());
    }
    return result;
  }

  @Override
  public void checkpoint(SnapshotHeader header, CheckpointDone done) {
    Optional<StoreDamage> damage = guard.damage();
    if (damage.isPresent()) {
      done.failed(new DiskException.Broken(damage.get().file() + " is damaged", damage.get()));
      return;
    }
    Check.that(header.position().equals(applied), "checkpoint is not at the applied position");
    listeners.checkpointBegins();
    store.checkpoint(
        header,
        CheckpointMeta.encode(states, rows.chain().value()),
        CheckpointDone.of(
            () -> {
              checkpointFailure = Optional.empty();
              done.durable();
            },
            failure -> {
              checkpointFailure = Optional.of(failure);
              done.failed(failure);
            }));
  }

  /** Why the last checkpoint could not be written; empty if it was. */
  public Optional<DiskException> checkpointFailure() {
    return checkpointFailure;
  }

  @Override
  public boolean wantsCheckpoint(boolean isQuiet) {
    return store.wantsCheckpoint(isQuiet);
  }

  @Override
  public boolean wastesSpace(Thrift thrift) {
    return store.wastesSpace(thrift, new TalliedRows(() -> states));
  }

  @Override
  public void freeSpace(Thrift thrift, CheckpointDone done) {
    store.freeSpace(thrift, new TalliedRows(() -> states), done);
  }

  @Override
  public Room room() {
    return store.room();
  }

  @Override
  public boolean isUrgent(ByteString command) {
    return KvCommandCodec.isUrgent(command);
  }

  @Override
  public long fileBytes() {
    return isClosed ? 0 : store.stats().diskBytes();
  }

  @Override
  public SnapshotSource openSnapshot() {
    return store.openSnapshot();
  }

  @Override
  public SnapshotSink beginRestore(SnapshotHeader header, long length) {
    return store.beginRestore(header, length);
  }

  @Override
  public Optional<SnapshotParts> snapshotParts() {
    return store.snapshotParts();
  }

  @Override
  public void restored() {
    ShardStates old = states;
    store.restored();
    snapshotIndex = store.recovered().position().index();
    digests.forget();
    queue.clear();
    states = load();
    rules = newRules();
    events.replaced(old, states);
    events.publish();
    listeners.restored();
  }

  @Override
  public void close() {
    isClosed = true;
    store.close();
  }

  /** Whether its replica is open: its rows may be read. */
  public boolean isOpen() {
    return !isClosed;
  }

  /** The group and its incarnation. */
  public GroupId group() {
    return group;
  }

  /** Position of the last entry applied. */
  public LogPosition applied() {
    return applied;
  }

  /** A hash of all effects up to {@link #applied}; equal on all healthy replicas. */
  public long chain() {
    return rows.chain().value();
  }

  /**
   * The current and some earlier values of the {@link #chain}, and finished digests, for comparing
   * replicas. Empty while this replica may lack data that it acknowledged, because it is no
   * evidence against others.
   */
  public List<ChainPoint> chainPoints() {
    if (!isWhole || isDamaged()) {
      return List.of();
    }
    List<ChainPoint> points = marks.and(applied.index(), chain());
    points.addAll(digests.points());
    return points;
  }

  /**
   * The index of the last snapshot that it has received, or 0. That may repeat a sender's fault.
   */
  public long snapshotIndex() {
    return snapshotIndex;
  }

  /** A digest run, if this replica took part in it. */
  public Optional<DigestRun> digest(long run) {
    return digests.find(run);
  }

  /** Whether its store has failed. It then applies and answers nothing until it is reopened. */
  public boolean isDamaged() {
    return guard.damage().isPresent();
  }

  /** Marks the state as damaged, because a majority of replicas has a different one. */
  public void outvoted(long place) {
    isOutvoted = true;
    String where = place < 0 ? "in the full digest" : "at index " + place;
    guard.lost(new StoreDamage("state of " + group, "differs from the majority " + where));
  }

  /** Whether a majority has proved its state wrong. */
  public boolean isOutvoted() {
    return isOutvoted;
  }

  /** The state of a shard in this group. */
  public ShardState shard(int shard) {
    return states.get(shard);
  }

  /** An exclusive upper bound on the shard numbers that this group knows. */
  public int shardBound() {
    return states.bound();
  }

  /** The shards that this group serves, ascending. */
  public int[] servedShards() {
    return states.served();
  }

  /** See {@link ShardStates#newestTime}. */
  public long newestTime() {
    return states.newestTime();
  }

  /** The state of a shard, as reported to other nodes. */
  public ShardStatus status(int shard) {
    return ShardStatus.of(group, shard, states.get(shard), ShardStatus.Verdict.ACCEPTED);
  }

  /** The group's watermark: sessions of lower blocks have expired. */
  public long expireBefore() {
    return states.expireBefore();
  }

  /**
   * The locks and decisions. They are incomplete if the store is damaged or closed; reads then
   * fail.
   */
  public TransactionRows transactions() {
    try {
      if (!isClosed) {
        rules.transactions().load();
      }
    } catch (StoreDamage found) {
      guard.lost(found);
    }
    return rules.transactions();
  }

  /** Runs {@code then} when the rows of {@code part} are in memory, possibly at once. */
  public void fetch(Part part, Runnable then) {
    if (isClosed || !newPrefetch(then).begin(part)) {
      then.run();
    }
  }

  /** See {@link PartRules#isServed}. */
  public boolean serves(Part part) {
    return rules.parts().isServed(part);
  }

  /** See {@link PartRules#look}. */
  public Optional<PartRules.Look> look(Part part) throws StoreDamage {
    return guard.ask(() -> rules.parts().look(part));
  }

  /** See {@link GroupRules#isHeld}. */
  public boolean isHeld(int shard, ByteString key, long lease) throws StoreDamage {
    return guard.ask(() -> rules.isHeld(shard, key, lease));
  }

  /** Who may write to a served shard. */
  public Reservation reservation(int shard) throws StoreDamage {
    return guard.ask(() -> rules.reservations().get(shard));
  }

  /** A note of a served shard's only writer. */
  public Optional<ByteString> note(int shard, int number) throws StoreDamage {
    return guard.ask(() -> rules.reservations().note(shard, number));
  }

  /** Whether a key or lease of any shard may have a deadline. */
  public boolean hasDeadlines() {
    return states.hasDeadlines();
  }

  /** Read access to the rows. */
  public ShardReads reads() {
    return reads;
  }

  /** Keeps the newest durable checkpoint for reading; see {@link RaftGroup#checkpoint}. */
  public PinnedGroup pin() {
    return new PinnedGroup(group, store.pin(), Optional.empty(), sizes);
  }

  /** See {@link KvStore#salvage}. On the file loop. */
  public Optional<PinnedGroup> salvage() throws DiskException, StoreDamage {
    return store
        .salvage()
        .map(left -> new PinnedGroup(group, left.rows(), Optional.of(left), sizes));
  }

  /** See {@link KvStore#checkpointsBegun}. */
  public int checkpointsBegun() {
    return store.checkpointsBegun();
  }

  public MoveSizes sizes() {
    return sizes;
  }

  public StoreStats stats() {
    return store.stats();
  }

  private GroupRules newRules() {
    GroupRules made = new GroupRules(states, rows, sizes, listeners.keys());
    made.transactions().listen(listeners::transactionsChanged);
    return made;
  }

  private ShardStates load() {
    ShardStates loaded = new ShardStates(group, events::changed);
    rows.resume(new EffectChain(CheckpointMeta.decode(store.recoveredMeta(), loaded)));
    applied = store.recovered().position();
    marks.restart(applied.index());
    events.forget();
    for (Namespace namespace : store.namespaces()) {
      ShardState state = loaded.get(namespace.shard());
      if (state.rowEpoch() == 0 || state.rowEpoch() != namespace.epoch()) {
        // Left over from a purge that the crash cut short: no shard state names it.
        store.dropNamespace(namespace);
      }
    }
    return loaded;
  }
}
