package io.flotilla.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Backoff;
import io.flotilla.base.rpc.Endpoints;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.call.Calls;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.v1.AbandonRequest;
import io.flotilla.v1.CancelRequest;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.DrainRequest;
import io.flotilla.v1.ForgetNodeRequest;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import io.flotilla.v1.ListUsersRequest;
import io.flotilla.v1.MoveRequest;
import io.flotilla.v1.MovesRequest;
import io.flotilla.v1.MovesResponse;
import io.flotilla.v1.NodesRequest;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.PinRequest;
import io.flotilla.v1.PlacementRequest;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.QueryRequest;
import io.flotilla.v1.QueryResponse;
import io.flotilla.v1.RaiseEpochsRequest;
import io.flotilla.v1.RebalanceRequest;
import io.flotilla.v1.RebalanceResponse;
import io.flotilla.v1.ReplaceRequest;
import io.flotilla.v1.SetPlacementRequest;
import io.flotilla.v1.StatusRequest;
import io.flotilla.v1.StatusResponse;
import io.flotilla.v1.TransferLeaderRequest;
import io.flotilla.v1.TransferLeaderResponse;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The controller's operations. Thread-safe; futures are completed on the client's loop.
 *
 * <p>Read-only requests are retried on other nodes until the deadline, also when a node does not
 * respond. A change is retried only if no node can have received it. Every change is idempotent, so
 * the caller may repeat it after UNKNOWN_OUTCOME.
 */
public final class AdminClient {
  private static final String SERVICE = "flotilla.v1.Controller/";
  private static final String USERS = "flotilla.v1.Users/";
  private static final long READ_NANOS = 2_000_000_000L;

  private final ClientSeams seams;
  private final Endpoints endpoints;
  private final Backoff backoff;
  private final long deadlineNanos;
  private final Inbox<Attempt<?>> inbox;
  private final Map<Attempt<?>, Boolean> pending = new LinkedHashMap<>();

  AdminClient(ClientSeams seams, Endpoints endpoints, long deadlineNanos) {
    this.seams = seams;
    this.endpoints = endpoints;
    this.backoff = new Backoff(seams.random());
    this.deadlineNanos = deadlineNanos;
    this.inbox = new Inbox<>(seams.loop(), Attempt::start, Attempt::refuse);
  }

  /** Adds the map's nodes to the endpoints. */
  void learn(ShardMap map) {
    endpoints.learn(map);
  }

  /** From now on every operation fails. Any thread, before {@link #close} is queued. */
  void refuse() {
    inbox.close();
  }

  /** Fails all pending operations. */
  void close() {
    List.copyOf(pending.keySet()).forEach(Attempt::close);
  }

  /** Adds groups to the cluster. Shards move to them unless the request sets {@code hold}. */
  public CompletableFuture<ChangeResponse> join(JoinRequest request) {
    return change("Join", request, ChangeResponse::parseFrom);
  }

  /** Takes groups out of the cluster once their shards have moved away. */
  public CompletableFuture<ChangeResponse> leave(LeaveRequest request) {
    return change("Leave", request, ChangeResponse::parseFrom);
  }

  /**
   * Abandons a group that has permanently lost its majority, and with it all data that it owns.
   * {@code reason} is recorded in the controller's log.
   */
  public CompletableFuture<ChangeResponse> abandon(int gid, String reason) {
    return change(
        "Abandon",
        AbandonRequest.newBuilder().setGid(gid).setReason(reason).build(),
        ChangeResponse::parseFrom);
  }

  /** Assigns one shard to a group. */
  public CompletableFuture<ChangeResponse> move(int shard, int gid) {
    return change(
        "Move",
        MoveRequest.newBuilder().setShard(shard).setGid(gid).build(),
        ChangeResponse::parseFrom);
  }

  /** Spreads the shards evenly. A dry run only returns the planned moves. */
  public CompletableFuture<RebalanceResponse> rebalance(boolean dryRun) {
    return rebalance(RebalanceRequest.newBuilder().setDryRun(dryRun).build());
  }

  /** Moves shards from busy groups to less busy ones. A dry run only returns the planned moves. */
  public CompletableFuture<RebalanceResponse> rebalanceByLoad(boolean dryRun) {
    return rebalance(RebalanceRequest.newBuilder().setDryRun(dryRun).setByLoad(true).build());
  }

  private CompletableFuture<RebalanceResponse> rebalance(RebalanceRequest request) {
    return request.getDryRun()
        ? read("Rebalance", request, RebalanceResponse::parseFrom)
        : change("Rebalance", request, RebalanceResponse::parseFrom);
  }

  /** Aborts a move that is not yet committed. */
  public CompletableFuture<ChangeResponse> cancel(long move) {
    return change(
        "Cancel", CancelRequest.newBuilder().setMove(move).build(), ChangeResponse::parseFrom);
  }

  /** Excludes a shard from rebalancing. */
  public CompletableFuture<ChangeResponse> pin(int shard) {
    return change(
        "Pin", PinRequest.newBuilder().setShard(shard).build(), ChangeResponse::parseFrom);
  }

  /** Lets a pinned shard move again. */
  public CompletableFuture<ChangeResponse> unpin(int shard) {
    return change(
        "Unpin", PinRequest.newBuilder().setShard(shard).build(), ChangeResponse::parseFrom);
  }

  /**
   * Replaces the replica of group {@code gid} on node {@code from} with a new one on node {@code
   * to}. {@link #moves} shows the progress. A replacement can be cancelled like a move.
   */
  public CompletableFuture<ChangeResponse> replace(int gid, int from, int to) {
    return change(
        "Replace",
        ReplaceRequest.newBuilder().setGid(gid).setFrom(from).setTo(to).build(),
        ChangeResponse::parseFrom);
  }

  /** Moves all replicas of {@code node} to other nodes and keeps new ones off it. */
  public CompletableFuture<ChangeResponse> drain(int node) {
    return drain(node, false);
  }

  /**
   * Lets a drained node hold replicas again. Its former replicas do not move back automatically.
   */
  public CompletableFuture<ChangeResponse> undrain(int node) {
    return drain(node, true);
  }

  private CompletableFuture<ChangeResponse> drain(int node, boolean undo) {
    return change(
        "Drain",
        DrainRequest.newBuilder().setNode(node).setUndo(undo).build(),
        ChangeResponse::parseFrom);
  }

  /**
   * Transfers the leadership of group {@code gid} to {@code node}; group 0 is the controller. The
   * response names the current leader, which may be another node if an election intervened.
   */
  public CompletableFuture<TransferLeaderResponse> transferLeader(int gid, int node) {
    return change(
        "TransferLeader",
        TransferLeaderRequest.newBuilder().setGid(gid).setNode(node).build(),
        TransferLeaderResponse::parseFrom);
  }

  /**
   * Returns one version of the map. Version -1, or one above the latest, selects the latest;
   * version 0 is the empty map.
   */
  public CompletableFuture<ShardMap> query(long version) {
    return read(
        "Query",
        QueryRequest.newBuilder().setVersion(version).build(),
        answer -> ShardMaps.decode(QueryResponse.parseFrom(answer).getMap()));
  }

  /** Returns the moves in progress and, if {@code finished} is set, the latest finished ones. */
  public CompletableFuture<MovesResponse> moves(boolean finished) {
    return read(
        "Moves", MovesRequest.newBuilder().setFinished(finished).build(), MovesResponse::parseFrom);
  }

  /** The nodes that have registered. */
  public CompletableFuture<NodesResponse> nodes() {
    return read("Nodes", NodesRequest.getDefaultInstance(), NodesResponse::parseFrom);
  }

  /** Leaders, positions and shard counts of all groups. */
  public CompletableFuture<StatusResponse> status() {
    return read("Status", StatusRequest.getDefaultInstance(), StatusResponse::parseFrom);
  }

  /** How replicas and leaders are spread, with warnings and the planned steps. */
  public CompletableFuture<PlacementResponse> placement() {
    return read("Placement", PlacementRequest.getDefaultInstance(), PlacementResponse::parseFrom);
  }

  /** Turns automatic placement on or off. */
  public CompletableFuture<ChangeResponse> setPlacement(SetPlacementRequest request) {
    return change("SetPlacement", request, ChangeResponse::parseFrom);
  }

  /** Removes a node that is stopped and holds no replica. An unknown node is refused. */
  public CompletableFuture<ChangeResponse> forgetNode(int node) {
    return change(
        "ForgetNode",
        ForgetNodeRequest.newBuilder().setNode(node).build(),
        ChangeResponse::parseFrom);
  }

  /** Gives all later moves an epoch above {@code epoch}. */
  @Internal
  public CompletableFuture<ChangeResponse> raiseEpochs(long epoch) {
    RaiseEpochsRequest request = RaiseEpochsRequest.newBuilder().setAbove(epoch).build();
    return start("flotilla.v1.Controller/RaiseEpochs", request, ChangeResponse::parseFrom, true);
  }

  /** The users with their grants. The result has no hashes. */
  public CompletableFuture<UserList> users() {
    return start(USERS + "List", ListUsersRequest.getDefaultInstance(), UserList::parseFrom, true);
  }

  /** The users with the hashes of their passwords and tokens. Needs TLS and the backup right. */
  public CompletableFuture<UserList> exportUsers() {
    return start(
        USERS + "Export", ListUsersRequest.getDefaultInstance(), UserList::parseFrom, true);
  }

  /** The caller's own user without hashes; empty if the caller has full access without one. */
  public CompletableFuture<Optional<UserRecord>> self() {
    return start(
        USERS + "Self",
        ListUsersRequest.getDefaultInstance(),
        bytes -> UserList.parseFrom(bytes).getUsersList().stream().findFirst(),
        true);
  }

  /**
   * Adds, changes or removes a user. {@link Secrets} makes the hashes. A repeated addition or
   * removal is refused.
   */
  public CompletableFuture<ChangeResponse> changeUser(UserChange change) {
    return start(USERS + "Change", change, ChangeResponse::parseFrom, false);
  }

  private <T> CompletableFuture<T> read(String method, MessageLite request, Answer<T> parser) {
    return start(SERVICE + method, request, parser, true);
  }

  private <T> CompletableFuture<T> change(String method, MessageLite request, Answer<T> parser) {
    return start(SERVICE + method, request, parser, false);
  }

  private <T> CompletableFuture<T> start(
      String method, MessageLite request, Answer<T> parser, boolean isReadOnly) {
    Attempt<T> attempt =
        new Attempt<>(
            method,
            request.toByteString(),
            parser,
            isReadOnly,
            seams.loop().nanoTime() + deadlineNanos);
    inbox.add(attempt);
    return attempt.future;
  }

  /** Parses a response. */
  private interface Answer<T> {
    T parse(ByteString answer) throws InvalidProtocolBufferException;
  }

  /** One operation, tried on one node after another. Owned by the loop. */
  private final class Attempt<T> implements RpcReply {
    private final String method;
    private final ByteString request;
    private final Answer<T> parser;
    private final boolean isReadOnly;
    private final long deadline;
    private final CompletableFuture<T> future = seams.loop().newFuture();

    /** The last explicit refusal by a node. It explains more than a timeout does. */
    private Optional<RpcFailure> refusal = Optional.empty();

    private String address = "";
    private int failures;
    private boolean isAsking;

    Attempt(
        String method, ByteString request, Answer<T> parser, boolean isReadOnly, long deadline) {
      this.method = method;
      this.request = request;
      this.parser = parser;
      this.isReadOnly = isReadOnly;
      this.deadline = deadline;
    }

    void start() {
      pending.put(this, true);
      send();
    }

    /** Fails the operation before anything is sent. */
    void refuse() {
      future.completeExceptionally(Calls.closed());
    }

    void close() {
      boolean mayHaveHappened = isAsking && !isReadOnly;
      pending.remove(this);
      future.completeExceptionally(
          FlotillaException.closed(
              mayHaveHappened ? Code.UNKNOWN_OUTCOME : Code.UNAVAILABLE,
              "the client was closed before there was an answer"));
    }

    private void send() {
      long remaining = deadline - seams.loop().nanoTime();
      if (future.isDone()) {
        pending.remove(this);
      } else if (remaining <= 0) {
        boolean isBusy = refusal.isPresent() && refusal.get().code() == RpcFailure.Code.BUSY;
        fail(
            isBusy ? Code.BUSY : Code.UNAVAILABLE,
            refusal.map(RpcFailure::message).orElse("deadline exceeded: " + endpoints.cause()));
      } else {
        isAsking = true;
        long timeoutNanos =
            isReadOnly ? Math.min(remaining, endpoints.timeoutNanos(READ_NANOS)) : remaining;
        address = endpoints.current();
        seams.rpc().ask(address, method, request, timeoutNanos, this);
      }
    }

    private void fail(Code code, String message) {
      pending.remove(this);
      future.completeExceptionally(new FlotillaException(code, message));
    }

    @Override
    public void answer(ByteString response) {
      seams.loop().execute(() -> answered(response));
    }

    @Override
    public void fail(RpcFailure failure) {
      seams.loop().execute(() -> failed(failure));
    }

    private void answered(ByteString response) {
      try {
        T answer = parser.parse(response);
        endpoints.answered();
        pending.remove(this);
        future.complete(answer);
      } catch (InvalidProtocolBufferException malformed) {
        failed(new RpcFailure(RpcFailure.Code.NO_ANSWER, "the answer is malformed"));
      }
    }

    private void failed(RpcFailure failure) {
      isAsking = false;
      boolean isUnheard =
          failure.code() == RpcFailure.Code.UNSENT || failure.code() == RpcFailure.Code.NO_ANSWER;
      // One silent node lengthens the timeout once, however many requests it has left unanswered.
      if (isUnheard && address.equals(endpoints.current())) {
        endpoints.failed(failure);
      }
      switch (failure.code()) {
        case INVALID_ARGUMENT -> fail(Code.INVALID_ARGUMENT, failure.message());
        case UNAUTHENTICATED -> fail(Code.UNAUTHENTICATED, failure.message());
        case PERMISSION_DENIED -> fail(Code.PERMISSION_DENIED, failure.message());
        case NO_ANSWER, UNKNOWN_OUTCOME -> {
          if (isReadOnly) {
            retry();
          } else {
            // The node may stay down, so the next change must start with another one.
            endpoints.leave(address);
            fail(Code.UNKNOWN_OUTCOME, failure.message());
          }
        }
        case BUSY, UNAVAILABLE, UNIMPLEMENTED -> {
          refusal = Optional.of(failure);
          retry();
        }
        default -> retry();
      }
    }

    private void retry() {
      endpoints.leave(address);
      long remaining = Math.max(0, deadline - seams.loop().nanoTime());
      seams.loop().schedule(Math.min(remaining, backoff.nanosAfter(failures++)), this::send);
    }
  }
}
