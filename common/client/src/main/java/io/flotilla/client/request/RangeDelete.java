package io.flotilla.client.request;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.DeleteRangeResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;

/**
 * One range delete. It has the servers remove the keys in steps, a few shards at a time, and starts
 * no step after a failure. Any thread.
 *
 * <p>The first step in a shard removes nothing, and returns the shard's counter. That is the
 * ceiling of the later steps, which leave keys with a higher version alone. So a step that arrives
 * after this call has ended cannot remove what was written since.
 *
 * <p>The second step removes nothing if it finds such a key, and returns a new ceiling. That makes
 * a small range atomic.
 */
public final class RangeDelete {
  /** More would delay other callers, because a step occupies the main loop of each replica. */
  private static final int SHARDS_AT_ONCE = 2;

  /** A range without a tag is not atomic, so its steps are shorter, and delay other calls less. */
  private static final int UNTAGGED_KEYS = 500;

  /** Steps that remove few keys cost little, so each shard that has so few adds a lane. */
  private static final int FEW_KEYS = 100;

  private static final int SPARSE_SHARDS_AT_ONCE = 16;

  /** After the first conflict, the leader delays other writers of the range. */
  private static final int CONFLICTS_MAX = 100;

  private final KeyValueStore store;
  private final CompletableFuture<Long> result;
  private final Queue<ByteString> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong deleted = new AtomicLong();
  private final AtomicInteger lanes = new AtomicInteger();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final IntSupplier clustersLeft;
  private volatile boolean mayHaveDeletedMore;
  private volatile int clustersLeftAtStart;
  private volatile boolean isAtomic;
  private DeleteRangeRequest.Step origin = DeleteRangeRequest.Step.getDefaultInstance();

  /** A call that completes {@code result} with its count, and stops if that is cancelled. */
  public RangeDelete(KeyValueStore store, CompletableFuture<Long> result) {
    this(store, result, () -> 0);
  }

  /** The same for a client that counts in {@code clustersLeft} how often its cluster changes. */
  public RangeDelete(
      KeyValueStore store, CompletableFuture<Long> result, IntSupplier clustersLeft) {
    this.clustersLeft = clustersLeft;
    this.store = store;
    this.result = result;
  }

  /**
   * Names the caller for whom a node deletes. Call it before the start.
   *
   * @param level the cluster's; below 5, a leader may refuse a step with a field it does not know
   */
  public RangeDelete onBehalfOf(String user, boolean isFlush, int level) {
    if (level >= FeatureLevel.FIFTH) {
      origin = DeleteRangeRequest.Step.newBuilder().setForUser(user).setForFlush(isFlush).build();
    }
    return this;
  }

  /** Deletes the keys that a scan of {@code range} would find. */
  public CompletableFuture<Long> start(Range range) {
    try {
      return start(RangeRequests.delete(range));
    } catch (FlotillaException invalid) {
      result.completeExceptionally(invalid);
      return result;
    }
  }

  public CompletableFuture<Long> startEverything() {
    return start(DeleteRangeRequest.newBuilder().setAll(true).build());
  }

  public CompletableFuture<Long> start(DeleteRangeRequest request) {
    Optional<String> problem =
        request.hasStep()
            ? Optional.of("only a range delete in a Batch may have 'step'")
            : RangeRequests.problemOf(request);
    if (problem.isPresent()) {
      result.completeExceptionally(Requests.invalid(problem.get()));
      return result;
    }
    ByteString prefix =
        RangeRequests.tagged(request.getPrefix(), request.getFrom(), request.getTo());
    DeleteRangeRequest.Builder first = request.toBuilder().setPrefix(prefix).setStep(origin);
    boolean hasTag = KeySlot.hasTag(prefix);
    first.getStepBuilder().setIfUnchanged(true).setKeysMax(hasTag ? 0 : UNTAGGED_KEYS);
    begin(first.build());
    return result;
  }

  private void begin(DeleteRangeRequest first) {
    boolean hasTag = KeySlot.hasTag(first.getPrefix());
    isAtomic = hasTag;
    clustersLeftAtStart = clustersLeft.getAsInt();
    lanes.set(1);
    new Lane(first, hasTag ? first.getPrefix() : KeySlot.keyIn(0), !hasTag).run();
  }

  /** The failure of a call that has stopped for {@code reason}, and may have removed keys. */
  public FlotillaException partly(String reason) {
    return new FlotillaException(
        Code.UNKNOWN_OUTCOME,
        "the range delete has stopped after at least "
            + deleted.get()
            + " keys; repeat it to remove the rest: "
            + reason);
  }

  private void finish(DeleteRangeRequest request) {
    Throwable first = failure.get();
    // SAFETY range-deletes-cover-the-successor: its shards and versions are other ones
    if (first == null && !isAtomic && clustersLeft.getAsInt() != clustersLeftAtStart) {
      begin(request);
      return;
    }
    if (first == null) {
      result.complete(deleted.get());
    } else if (mayHaveDeletedMore || deleted.get() > 0) {
      result.completeExceptionally(partly(String.valueOf(first.getMessage())).initCause(first));
    } else {
      result.completeExceptionally(first);
    }
  }

  /** Works through one shard after another, with one step at a time. */
  private final class Lane {
    private final DeleteRangeRequest first;
    private DeleteRangeRequest.Builder step;

    /** A key of the current shard, which routes the step; empty when no shard is left. */
    private Optional<ByteString> route;

    /** Whether this lane starts the others, when an answer has told it the number of shards. */
    private boolean leads;

    private int conflicts;

    Lane(DeleteRangeRequest first, ByteString route, boolean leads) {
      this.first = first;
      this.step = first.toBuilder();
      this.route = Optional.of(route);
      this.leads = leads;
    }

    /** A loop, because the calls of a fake are complete when they return. */
    void run() {
      while (route.isPresent() && failure.get() == null && !result.isDone()) {
        DeleteRangeRequest request = step.build();
        CompletableFuture<?> taken =
            CompletableFuture.completedFuture(route.get())
                .thenCompose(
                    key ->
                        store.call(
                            key,
                            () -> Operation.newBuilder().setDeleteRange(request),
                            Outcome::getDeleteRange))
                .thenAccept(this::take)
                .exceptionally(this::failed);
        if (!taken.isDone()) {
          var unused = taken.thenRun(this::run);
          return;
        }
      }
      if (lanes.decrementAndGet() == 0) {
        finish(first);
      }
    }

    private void take(DeleteRangeResponse answer) {
      deleted.addAndGet(answer.getDeleted());
      if (leads) {
        leads = false;
        startOthers(answer.getShardCount());
      }
      if (answer.hasCeiling()) {
        step.getStepBuilder().setCeiling(answer.getCeiling());
        if (++conflicts > CONFLICTS_MAX) {
          throw new FlotillaException(Code.BUSY, "other writers keep changing the range");
        }
      } else if (answer.getMore()) {
        isAtomic = false;
        // A first step whose keys had all expired goes on too, and the next one needs the ceiling.
        step.getStepBuilder().setIfUnchanged(step.getStep().getCeiling() == 0);
        if (!answer.getNext().isEmpty()) {
          step.setFrom(answer.getNext()).clearAll();
        }
      } else {
        if (step.getStep().getIfUnchanged() && answer.getDeleted() <= FEW_KEYS) {
          addLane(SPARSE_SHARDS_AT_ONCE);
        }
        route = Optional.ofNullable(waiting.poll());
        step = first.toBuilder();
        conflicts = 0;
      }
    }

    private void startOthers(int shardCount) {
      for (int shard = 1; shard < shardCount; shard++) {
        waiting.add(KeySlot.keyIn(shard * (KeySlot.SLOTS / shardCount)));
      }
      for (int i = 1; i < SHARDS_AT_ONCE; i++) {
        addLane(SHARDS_AT_ONCE);
      }
    }

    private void addLane(int lanesMax) {
      if (lanes.get() >= lanesMax) {
        return;
      }
      ByteString next = waiting.poll();
      if (next != null) {
        lanes.incrementAndGet();
        new Lane(first, next, false).run();
      }
    }

    private Void failed(Throwable thrown) {
      Throwable cause = Futures.causeOf(thrown);
      boolean isRefused =
          cause instanceof FlotillaException known && known.code() != Code.UNKNOWN_OUTCOME;
      if (!isRefused) {
        mayHaveDeletedMore = true;
      }
      failure.compareAndSet(null, cause);
      return null;
    }
  }
}
