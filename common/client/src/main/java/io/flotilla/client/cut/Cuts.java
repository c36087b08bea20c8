package io.flotilla.client.cut;

import io.flotilla.base.rpc.Backoff;
import io.flotilla.base.rpc.Endpoints;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.ClientSeams;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.MapWatch;
import io.flotilla.client.call.Calls;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.internal.v1.GroupLook;
import io.flotilla.internal.v1.PinOrder;
import io.flotilla.internal.v1.TakeCutRequest;
import io.flotilla.internal.v1.TakeCutResponse;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Asks any data node for a cut, again and again until the deadline. Any thread may ask; the rest is
 * owned by the loop. Not for applications.
 */
public final class Cuts {
  /** The method that a client calls. */
  public static final String TAKE = "flotilla.internal.v1.Cuts/Take";

  /** Begins the message of a failure if no node has answered, so that no group is to blame. */
  private static final String NO_NODE = "deadline exceeded: ";

  /** A silent node is left after this time. It doubles when a call has needed most of it. */
  private static final long CALL_NANOS = 3_000_000_000L;

  private static final long CALL_NANOS_MAX = 12_000_000_000L;

  /** A cluster that has just been created or upgraded gets this long to reach its level. */
  private static final long UNSUPPORTED_NANOS = 3_000_000_000L;

  private static final String OLDER_RELEASE =
      "cuts need feature level 4, and a node runs an older release: upgrade all nodes";

  private static final int PENDING_MAX = 1_024;

  private final ClientSeams seams;
  private final EventLoop loop;
  private final MapWatch maps;
  private final Endpoints endpoints;
  private final Backoff backoff;
  private final Inbox<Request> inbox;
  private final Set<Request> pending = new LinkedHashSet<>();

  public Cuts(ClientSeams seams, List<String> configured, MapWatch maps) {
    this.seams = seams;
    this.loop = seams.loop();
    this.maps = maps;
    this.endpoints = new Endpoints(configured, seams.random());
    this.backoff = new Backoff(seams.random());
    this.inbox =
        new Inbox<>(
            loop, Request::start, request -> request.result.completeExceptionally(Calls.closed()));
  }

  /** Takes a cut. */
  public CompletableFuture<Cut> take(long timeoutNanos) {
    return Futures.map(submit(TakeCutRequest.newBuilder(), timeoutNanos), PinnedCut::cut);
  }

  /** Takes a cut, and has every group keep its state at that cut. */
  public CompletableFuture<PinnedCut> takePinned(PinRequest pins, long timeoutNanos) {
    PinOrder.Builder order =
        PinOrder.newBuilder().setUser(pins.user()).setIsBackup(pins.isBackup());
    return submit(TakeCutRequest.newBuilder().setPins(order), timeoutNanos);
  }

  /** Learns further nodes to ask. */
  public void mapChanged(ShardMap map) {
    endpoints.learn(map);
  }

  /** Fails all requests that have not started, and all later ones. Any thread. */
  public void refuse() {
    inbox.close();
  }

  /** Fails the requests that have started. */
  public void failAll(FlotillaException failure) {
    List.copyOf(pending).forEach(request -> request.fail(failure));
  }

  private CompletableFuture<PinnedCut> submit(TakeCutRequest.Builder message, long timeoutNanos) {
    Request request = new Request(message, loop.nanoTime() + timeoutNanos);
    inbox.add(request);
    return request.result;
  }

  private static PinnedCut decode(TakeCutResponse response) {
    Cut cut =
        Cut.of(
            response.getCluster(),
            Instant.ofEpochMilli(response.getTimeMillis()),
            response.getPositionsList().stream().mapToLong(Long::longValue).toArray());
    return new PinnedCut(
        cut, response.getPin(), response.getGroupsList().stream().map(Cuts::decode).toList());
  }

  private static PinnedCut.Group decode(GroupLook look) {
    return new PinnedCut.Group(
        look.getGid(),
        look.getNode(),
        look.getAddress(),
        look.getTerm(),
        look.getIndex(),
        List.copyOf(look.getShardsList()));
  }

  private final class Request {
    private final CompletableFuture<PinnedCut> result = loop.newFuture();
    private final TakeCutRequest.Builder message;
    private final long deadlineNanos;

    private Optional<String> obstacle = Optional.empty();
    private Code code = Code.UNAVAILABLE;
    private long callNanos = CALL_NANOS;
    private long unsupportedSinceNanos;
    private int calls;

    Request(TakeCutRequest.Builder message, long deadlineNanos) {
      this.message = message;
      this.deadlineNanos = deadlineNanos;
    }

    void start() {
      if (pending.size() >= PENDING_MAX) {
        fail(new FlotillaException(Code.BUSY, "the client's limit on pending cuts is reached"));
      } else {
        pending.add(this);
        ask();
      }
    }

    private void ask() {
      long now = loop.nanoTime();
      if (result.isDone()) {
        pending.remove(this);
      } else if (now >= deadlineNanos) {
        String why =
            obstacle
                .map("no cut before the deadline: "::concat)
                .orElseGet(() -> NO_NODE + endpoints.cause());
        fail(new FlotillaException(code, why));
      } else {
        String address = endpoints.current();
        seams
            .rpc()
            .ask(
                address,
                TAKE,
                message.setCluster(maps.cluster()).build().toByteString(),
                Math.min(callNanos, deadlineNanos - now),
                Replies.parsing(
                    TakeCutResponse.parser(),
                    response -> loop.execute(() -> answered(address, now, response)),
                    failure -> loop.execute(() -> failed(address, failure))));
      }
    }

    private void answered(String address, long askedNanos, TakeCutResponse response) {
      endpoints.answered();
      switch (response.getOutcome()) {
        case TAKEN -> {
          pending.remove(this);
          result.complete(decode(response));
        }
        case UNSUPPORTED -> unsupported(address, response.getReason());
        case PINS_REFUSED -> fail(new FlotillaException(Code.BUSY, response.getReason()));
        default -> {
          if (response.getOutcome() == TakeCutResponse.Outcome.NO_COORDINATOR) {
            leave(address);
          } else if (loop.nanoTime() - askedNanos > callNanos / 2) {
            callNanos = Math.min(CALL_NANOS_MAX, 2 * callNanos);
          }
          obstacle = Optional.of(response.getReason());
          code = Code.UNAVAILABLE;
          later();
        }
      }
    }

    private void failed(String address, RpcFailure failure) {
      boolean hasObstacle = obstacle.isPresent() && code != Code.UNSUPPORTED;
      if (failure.isDenial()) {
        fail(FlotillaException.denied(failure));
      } else if (failure.code() == RpcFailure.Code.UNIMPLEMENTED && !hasObstacle) {
        unsupported(address, obstacle.orElse(OLDER_RELEASE));
      } else {
        if (failure.code() == RpcFailure.Code.BUSY && obstacle.isEmpty()) {
          code = Code.BUSY;
        }
        endpoints.failed(failure);
        leave(address);
        later();
      }
    }

    private void unsupported(String address, String reason) {
      if (code != Code.UNSUPPORTED) {
        code = Code.UNSUPPORTED;
        unsupportedSinceNanos = loop.nanoTime();
      }
      obstacle = Optional.of(reason);
      if (loop.nanoTime() - unsupportedSinceNanos > UNSUPPORTED_NANOS) {
        fail(new FlotillaException(code, reason));
      } else {
        leave(address);
        later();
      }
    }

    private void leave(String address) {
      endpoints.leave(address);
      maps.refresh();
    }

    private void later() {
      long left = Math.max(0, deadlineNanos - loop.nanoTime());
      loop.schedule(Math.min(left, backoff.nanosAfter(calls++)), this::ask);
    }

    private void fail(FlotillaException failure) {
      pending.remove(this);
      result.completeExceptionally(failure);
    }
  }
}
