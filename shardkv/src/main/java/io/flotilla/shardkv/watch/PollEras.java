package io.flotilla.shardkv.watch;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.watch.PollLinks;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.EraMark;
import io.flotilla.v1.PollRequest;
import io.flotilla.v1.PollResponse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Checks the eras that a poll names, and collects those of its response. Owned by the loop. */
final class PollEras {
  private final PollRequest request;

  /** The era that the caller takes each shard to be in, after the marks so far. */
  private final int[] told;

  /** The last version of each shard whose era this node has noted; 0 before the first. */
  private final long[] reached;

  private final List<EraMark> marks = new ArrayList<>();
  private final BitSet unchecked = new BitSet();
  private Optional<PollResponse> refusal = Optional.empty();

  PollEras(PollRequest request) {
    this.request = request;
    this.told = new int[request.getErasCount()];
    this.reached = new long[told.length];
    for (int i = 0; i < told.length; i++) {
      told[i] = request.getEras(i);
      unchecked.set(i, told[i] != 0);
    }
  }

  /** Whether a requested position names an era that this node has not compared yet. */
  boolean isUnchecked(int index) {
    return unchecked.get(index);
  }

  /** Compares a requested position with the era that it has here. Only the first call counts. */
  void check(int index, int era) {
    // SAFETY polls-stay-in-their-history: the same versions stand for other changes there
    if (isUnchecked(index) && era != request.getEras(index)) {
      refuse(index);
    }
    unchecked.clear(index);
  }

  void refuse(int index) {
    String why = WatchToken.otherHistory(request.getShards(index), request.getPositions(index));
    refusal = Optional.of(PollLinks.failure(RpcFailure.Code.TOO_OLD, why));
  }

  Optional<PollResponse> refusal() {
    return refusal;
  }

  /** Notes the era of a version that the response reaches. A client of 0.4.0 asks for none. */
  void reach(int index, long version, int era) {
    if (told.length == 0) {
      return;
    }
    reached[index] = version;
    if (told[index] != era) {
      told[index] = era;
      marks.add(
          EraMark.newBuilder()
              .setShard(request.getShards(index))
              .setVersion(version)
              .setEra(era)
              .build());
    }
  }

  /**
   * Notes that the era of a response's position is not known here. If the poll has skipped to it,
   * the caller must forget its old era, or the next node would refuse it as another history.
   */
  void reachUnknown(int index, long version) {
    if (told.length > 0 && version > Math.max(reached[index], request.getPositions(index))) {
      reach(index, version, 0);
    }
  }

  /** The response with its marks, or the refusal in its place. */
  PollResponse finish(PollResponse.Builder response) {
    return refusal.orElseGet(() -> response.addAllEras(marks).build());
  }
}
