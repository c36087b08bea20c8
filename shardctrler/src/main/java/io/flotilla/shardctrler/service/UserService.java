package io.flotilla.shardctrler.service;

import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.SyncUsersRequest;
import io.flotilla.internal.v1.SyncUsersResponse;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.users.QuotaLedger;
import io.flotilla.shardctrler.users.UserQuorum;
import io.flotilla.shardctrler.users.UserRules;
import io.flotilla.shardctrler.users.UserTable;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.ListUsersRequest;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Serves the calls about users on the controller's leader. Owned by the loop. */
final class UserService {
  private static final long WAIT_NANOS_MAX = 2_000_000_000L;
  private static final long RECHECK_NANOS = 20_000_000L;
  private static final long RELIST_NANOS = 250_000_000L;
  private static final int CHANGE_BYTES_MAX = 512 << 10;

  /** The largest table of users, with room for the framing. */
  private static final int RESTORE_BYTES_MAX = UserRules.TABLE_BYTES_MAX + 1024;

  private final EventLoop loop;
  private final String cluster;
  private final Supplier<ControllerState> state;
  private final ControllerLog log;

  private final QuotaLedger quotas;

  /** The version of the users on each node's disk, from its polls. */
  private final TreeMap<Integer, Long> stored = new TreeMap<>();

  /** What the polls are told. It is kept for a moment, because it is as large as the cluster. */
  private UserQuorum listed = UserQuorum.NONE;

  private long relistNanos;

  /**
   * How long a change waits for the nodes.
   *
   * @param forAllNanos when it stops waiting for the last ones
   * @param forMajorityNanos when it gives up on a majority; empty if it needs none
   */
  private record Wait(long forAllNanos, OptionalLong forMajorityNanos) {}

  UserService(EventLoop loop, String cluster, Supplier<ControllerState> state, ControllerLog log) {
    this.loop = loop;
    this.cluster = cluster;
    this.state = state;
    this.log = log;

    this.quotas = new QuotaLedger(loop.nanoTime());
    this.relistNanos = loop.nanoTime();
  }

  void change(UserChange change, Reply<ChangeResponse> reply) {
    long nowNanos = loop.nanoTime();
    log.read(reply, () -> change(change, waitOf(change, nowNanos, reply.call()), reply));
  }

  void list(ListUsersRequest request, Reply<UserList> reply) {
    log.read(
        reply,
        () ->
            reply.answer(
                state.get().users().listing().toBuilder().putAllUses(quotas.uses()).build()));
  }

  void export(ListUsersRequest request, Reply<UserList> reply) {
    log.read(reply, () -> reply.bytes().answer(state.get().users().encode()));
  }

  void sync(SyncUsersRequest request, Reply<SyncUsersResponse> reply) {
    log.read(reply, () -> answerPoll(request, reply));
  }

  private void answerPoll(SyncUsersRequest request, Reply<SyncUsersResponse> reply) {
    if (!request.getCluster().equals(cluster)) {
      reply.fail(Failures.unavailable("this is cluster " + cluster));
      return;
    }
    stored.merge(request.getNode(), request.getStored(), Math::max);
    UserTable users = state.get().users();
    SyncUsersResponse.Builder response = SyncUsersResponse.newBuilder();
    if (users.version() != request.getKnown()) {
      response.setUsers(users.encode());
    }
    quotas.exchange(request, response, users, state.get().map(), loop.nanoTime());
    if (loop.nanoTime() - relistNanos >= 0) {
      relistNanos = loop.nanoTime() + RELIST_NANOS;
      listed = UserQuorum.of(state.get().nodes().values());
    }
    if (listed.fingerprint() != request.getWitnesses()) {
      response.setWitnesses(listed.list());
    }
    reply.answer(response.build());
  }

  private Wait waitOf(UserChange change, long nowNanos, Call call) {
    long halfNanos = call.remainingNanos() / 2;
    return new Wait(
        nowNanos + Math.min(WAIT_NANOS_MAX, halfNanos),
        UserRules.mayTakeAway(state.get().users(), change)
            ? OptionalLong.of(nowNanos + halfNanos)
            : OptionalLong.empty());
  }

  private void change(UserChange change, Wait wait, Reply<ChangeResponse> reply) {

    int bytesMax = change.hasRestore() ? RESTORE_BYTES_MAX : CHANGE_BYTES_MAX;
    if (change.getSerializedSize() > bytesMax) {
      reply.fail(Failures.invalid("the change is above " + (bytesMax >> 10) + " KiB"));
    } else {
      log.change(
          new CtrlCommand.ChangeUser(change, /* isFourth= */ true),
          reply::fail,
          result -> awaitNodes((CtrlResult.Changed) result, wait, reply));
    }
  }

  private void awaitNodes(CtrlResult.Changed made, Wait wait, Reply<ChangeResponse> reply) {
    long version = made.version();
    List<Integer> behind =
        state.get().nodes().keySet().stream()
            .filter(node -> stored.getOrDefault(node, 0L) < version)
            .toList();
    // A majority of the nodes without the change would go on confirming the old users.
    boolean lacksMajority =
        wait.forMajorityNanos().isPresent() && 2 * behind.size() >= state.get().nodes().size();
    long untilNanos = lacksMajority ? wait.forMajorityNanos().orElseThrow() : wait.forAllNanos();
    if (!behind.isEmpty() && loop.nanoTime() - untilNanos < 0) {
      loop.schedule(RECHECK_NANOS, () -> awaitNodes(made, wait, reply));
      return;
    }
    if (lacksMajority) {
      reply.fail(
          Failures.unknown(
              "the controller has made the change, but no majority of the nodes has stored it; nodes "
                  + behind
                  + " may go on with the old permissions until they reach a node that has it"));
      return;
    }
    ChangeResponse.Builder response =
        ChangeResponse.newBuilder().setVersion(version).addAllWarnings(made.warnings());
    if (!behind.isEmpty()) {
      response.addWarnings(
          "nodes "
              + behind
              + " have not confirmed the change; they apply it when they reach the controller over TLS");
    }
    reply.answer(response.build());
  }
}
