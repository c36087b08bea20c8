package io.flotilla.bench.simulation.judge;

import com.google.protobuf.ByteString;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardkv.group.OperationListener;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Replicas in whatever state a test wants to show a judge. */
final class Stage {
  static final GroupId GROUP = new GroupId(1, 1);
  static final GroupId OTHER = new GroupId(2, 1);

  private Stage() {}

  /** A fake replica whose state the test sets. */
  static final class Actor implements ReplicaView {
    private final List<OperationListener> listeners = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private long chain;
    private long expireBefore;
    private OptionalLong damagedAfter = OptionalLong.empty();
    private List<ShardState> shards = List.of();
    private LogPosition snapshot = LogPosition.ZERO;
    private List<Namespace> namespaces = List.of();
    private final TreeMap<ByteString, Row> rows =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    final ObservedReplica observed;

    Actor(int node, GroupId group) {
      this.observed =
          new ObservedReplica(
              new ReplicaIdentity(node, 1),
              1,
              group,
              this,
              status(GroupStatus.Role.FOLLOWER, 1, 0, 0, 0));
    }

    Actor chained(long newChain) {
      chain = newChain;
      return this;
    }

    Actor standing(ShardState... newShards) {
      shards = List.of(newShards);
      return this;
    }

    /** Its only shard has {@code key}, as of the change with this number. */
    Actor holding(String key, long counter) {
      rows.put(
          ByteString.copyFromUtf8(key), Row.of(ByteString.copyFromUtf8("v" + counter), counter));
      return this;
    }

    Actor without(String key) {
      rows.remove(ByteString.copyFromUtf8(key));
      return this;
    }

    Actor keeping(Namespace... newNamespaces) {
      namespaces = List.of(newNamespaces);
      return this;
    }

    Actor stoppedAfter(long index) {
      damagedAfter = OptionalLong.of(index);
      return this;
    }

    Actor expiring(long before) {
      expireBefore = before;
      return this;
    }

    Actor checkpointed(long term, long index) {
      snapshot = new LogPosition(term, index);
      return this;
    }

    /** Its log now holds entries of these terms, from index 1. */
    Actor logged(long... terms) {
      log.clear();
      for (long term : terms) {
        log.add(entry(term, log.size() + 1, "" + term));
      }
      return this;
    }

    /** Its log now holds these memberships, one after the other. */
    Actor changing(Membership... memberships) {
      log.clear();
      for (Membership each : memberships) {
        log.add(new Entry(1, log.size() + 1, Entry.Kind.MEMBERSHIP, each.toBytes()));
      }
      return this;
    }

    Actor replaced(int index, String data) {
      log.set(index - 1, entry(log.get(index - 1).term(), index, data));
      return this;
    }

    /** Shows {@code judge} this replica in {@code role}, {@code term}, commit and applied. */
    Actor becomes(Judge judge, GroupStatus.Role role, long term, long commit, long applied) {
      GroupStatus before = observed.see(status(role, term, commit, applied, log.size()));
      judge.changed(observed, before);
      return this;
    }

    Actor opens(Judge judge, long term, long commit, long applied) {
      observed.see(status(GroupStatus.Role.FOLLOWER, term, commit, applied, log.size()));
      judge.opened(observed);
      return this;
    }

    /** Reports that it has applied {@code operation} with {@code result}. */
    void answers(KvCommand.Mutate operation, KvResult result) {
      listeners.forEach(listener -> listener.applied(operation, result));
    }

    private GroupStatus status(
        GroupStatus.Role role, long term, long commit, long applied, int last) {
      return new GroupStatus(
          role, term, 0, commit, position(applied), position(last), Membership.NONE);
    }

    private LogPosition position(long index) {
      boolean isLogged = index >= 1 && index <= log.size();
      return new LogPosition(
          isLogged ? log.get((int) index - 1).term() : index == 0 ? 0 : 1, index);
    }

    @Override
    public long chain() {
      return chain;
    }

    @Override
    public OptionalLong damagedAfter() {
      return damagedAfter;
    }

    @Override
    public List<ShardState> shards() {
      return shards;
    }

    @Override
    public SortedMap<ByteString, Row> rows(int shard) {
      return new TreeMap<>(rows);
    }

    @Override
    public List<Namespace> namespaces() {
      return namespaces;
    }

    @Override
    public long expireBefore() {
      return expireBefore;
    }

    @Override
    public Optional<ControllerState> controller() {
      return Optional.empty();
    }

    @Override
    public LogPosition recovered() {
      return LogPosition.ZERO;
    }

    @Override
    public Optional<GroupProbe> probe() {
      return Optional.of(
          new GroupProbe(
              observed.home.node(),
              observed.status(),
              0,
              observed.status().last(),
              snapshot,
              LogPosition.ZERO,
              log,
              List.of()));
    }

    @Override
    public void listen(OperationListener listener) {
      listeners.add(listener);
    }
  }

  static Entry entry(long term, long index, String data) {
    return new Entry(term, index, Entry.Kind.COMMAND, ByteString.copyFromUtf8(data));
  }

  static ShardState shard(Phase phase, long fence, long epoch, long move, long counter) {
    return new ShardState(
        phase,
        fence,
        epoch,
        epoch,
        ShardState.Transit.begun(move, epoch, 2, 1, 0),
        new ShardState.Tally(counter, 0, counter, counter, 0),
        new ShardState.Forward(0, 0));
  }
}
