package io.flotilla.shardkv.watch;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.client.watch.PollLinks;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.v1.PollRequest;
import io.flotilla.v1.PollResponse;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** A poll from its arrival to its response. It holds positions, not changes. Owned by the loop. */
final class Poll {
  private static final int OVERHEAD_BYTES = 400;
  private static final int SHARD_BYTES = 24;

  final PollRequest request;
  final long[] positions;
  final PollEras eras;
  int waitedTicks;
  private final Consumer<Poll> onDue;
  private Optional<PollResponse> response = Optional.empty();
  private Runnable withdraw = () -> {};
  private boolean hasWaited;

  /** {@code onDue} is called when the poll should be answered. */
  Poll(PollRequest request, Consumer<Poll> onDue) {
    this.request = request;
    this.onDue = onDue;
    this.eras = new PollEras(request);
    this.positions = new long[request.getPositionsCount()];
    Arrays.setAll(positions, request::getPositions);
  }

  int shard(int index) {
    return request.getShards(index);
  }

  long sizeBytes() {
    return OVERHEAD_BYTES + request.getSerializedSize() + (long) SHARD_BYTES * positions.length;
  }

  void raise(int index, long position) {
    positions[index] = Math.max(positions[index], position);
  }

  /** Why the request is invalid in a cluster of {@code shardCount} shards. */
  Optional<String> problem(int shardCount) {
    if (request.getMode() == PollRequest.Mode.UNRECOGNIZED) {
      return Optional.of("the mode of the poll is unknown");
    } else if (positions.length == 0 || positions.length != request.getShardsCount()) {
      return Optional.of("a poll needs shards, and one position for each");
    } else if (request.getErasCount() > 0 && request.getErasCount() != positions.length) {
      return Optional.of("a poll needs one era for each position, or none");
    } else if (request.getKey().size() > KeyLimits.KEY_BYTES_MAX) {
      return Optional.of("a key has at most " + KeyLimits.KEY_BYTES_MAX + " bytes");
    }
    for (int i = 0; i < positions.length; i++) {
      if (shard(i) <= (i == 0 ? -1 : shard(i - 1)) || shard(i) >= shardCount || positions[i] < 0) {
        return Optional.of(
            "shards must ascend below " + shardCount + ", with positions below 2^63");
      } else if (!request.getIsPrefix()
          && shard(i) != KeySlot.shard(request.getKey(), shardCount)) {
        return Optional.of("the key is not in shard " + shard(i));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the watcher has seen {@code version} of its key, and no later change. A recovery may
   * undo changes that it has seen, so across one only the very version counts.
   *
   * @param counter a value of the shard's counter at which the key had that version
   */
  boolean hasSeen(long version, long counter) {
    boolean isSameEpoch =
        positions[0] / ShardState.Tally.CHANGES_OF_EPOCH
            == counter / ShardState.Tally.CHANGES_OF_EPOCH;
    // SAFETY gap-without-the-key: an absent key may have come and gone in the gap
    return version > 0 && (isSameEpoch ? version <= positions[0] : version == positions[0]);
  }

  /** Whether the changes of locks' keys are left out. */
  boolean omitsLockKeys() {
    return request.getIsPrefix()
        && !request.getWithLockKeys()
        && !LockKeys.areAskedFor(request.getKey());
  }

  /** Whether it gets the changes of pages. Its rights cover them only if it is for all keys. */
  boolean hasPages() {
    return request.getWithPages() && request.getKey().isEmpty();
  }

  boolean mayWait() {
    return request.getMode() == PollRequest.Mode.WAIT && !hasWaited;
  }

  void waitIn(Topic topic) {
    hasWaited = true;
    topic.waiting.add(this);
    onWithdrawn(() -> topic.waiting.remove(this));
  }

  void onWithdrawn(Runnable action) {
    withdraw = action;
  }

  /** Ends its wait for a change or for another node. */
  void withdraw() {
    withdraw.run();
  }

  /** Has the history read for it, as soon as its stream has room. */
  void wake() {
    withdraw();
    onDue.accept(this);
  }

  void answer(PollResponse given) {
    response = Optional.of(given);
    wake();
  }

  void refuse(RpcFailure.Code code, String message) {
    answer(PollLinks.failure(code, message));
  }

  /** Its response, unless that comes from the history. */
  Optional<PollResponse> response() {
    return response;
  }
}
