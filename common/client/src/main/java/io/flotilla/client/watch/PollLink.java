package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.LoopListener;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.PollRequest;
import io.flotilla.v1.PollRequests;
import io.flotilla.v1.PollResponse;
import io.flotilla.v1.PollResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The stream of polls to one node. It ends when it is silent or unused. Owned by the loop. */
final class PollLink {
  static final long TICK_NANOS = 1_000_000_000L;

  /** Silence is counted in ticks, so that a pause of this process does not end the stream. */
  private static final int SILENT_TICKS = 3;

  /**
   * Behind a proxy that buffers, one large frame looks like silence, so the next stream waits
   * longer.
   */
  private static final int SILENT_TICKS_AFTER_STALL = 30;

  /** So many frames in a row without a delay show that the link is fast again. */
  private static final int PROMPT_FRAMES = 10;

  private static final int UNUSED_TICKS_MAX = 10;
  private static final int FRAME_BYTES = 64 << 10;

  private final EventLoop loop;
  private final String address;
  private final PollLinks links;
  private final Rpc rpc;
  private final RpcStream stream;
  private final TreeMap<Long, Consumer<PollResponse>> callers = new TreeMap<>();
  private final TreeMap<Long, PollRequest> unsent = new TreeMap<>();
  private final List<Long> cancelled = new ArrayList<>();
  private boolean followsStall;
  private long lastId;
  private int silentTicks;
  private int promptFrames;
  private int unusedTicks;
  private boolean isReached;
  private boolean isFlushQueued;
  private boolean isOver;

  PollLink(ClientSeams seams, String address, PollLinks links, boolean followsStall) {
    this.followsStall = followsStall;
    this.loop = seams.loop();
    this.address = address;
    this.links = links;
    this.rpc = seams.rpc();
    RpcStream.Listener listener =
        new LoopListener(
            loop,
            this::take,
            this::flush,
            reason -> end(PollLinks.failure(reason.code(), reason.message())));
    this.stream = seams.rpc().open(address, PublicApi.Watches.POLL.name(), listener);
    loop.schedule(TICK_NANOS, this::tick);
  }

  Runnable send(PollRequest.Builder poll, Consumer<PollResponse> then) {
    long id = ++lastId;
    callers.put(id, then);
    unsent.put(id, poll.setId(id).build());
    unusedTicks = 0;
    flushLater();
    return () -> {
      if (callers.remove(id) != null && unsent.remove(id) == null) {
        cancelled.add(id);
        flushLater();
      }
    };
  }

  void end(String cause) {
    end(PollLinks.failure(RpcFailure.Code.NO_ANSWER, cause));
  }

  private void end(PollResponse failure) {
    if (!isOver) {
      isOver = true;
      stream.close();
      links.ended(address, isReached, isReached && silentTicks >= SILENT_TICKS);
      while (!callers.isEmpty()) {
        callers.pollFirstEntry().getValue().accept(failure);
      }
    }
  }

  private void take(ByteString frame) {
    promptFrames = silentTicks <= 1 ? promptFrames + 1 : 0;
    followsStall &= promptFrames < PROMPT_FRAMES;
    silentTicks = 0;
    if (!isReached) {
      isReached = true;
      links.reached(address);
    }
    try {
      for (PollResponse response : PollResponses.parseFrom(frame).getResponsesList()) {
        if (response.getFailure().equals(RpcFailure.Code.UNAUTHENTICATED.name())) {
          // Only the login of a new stream shows whether the client has other credentials.
          end(response.getMessage());
          return;
        }
        Consumer<PollResponse> caller = callers.remove(response.getId());
        if (caller != null) {
          caller.accept(response);
        }
      }
    } catch (InvalidProtocolBufferException malformed) {
      end("the response of " + address + " is malformed");
    }
  }

  private void flushLater() {
    if (!isFlushQueued) {
      isFlushQueued = true;
      loop.execute(this::flush);
    }
  }

  private void flush() {
    isFlushQueued = false;
    while (!(unsent.isEmpty() && cancelled.isEmpty()) && stream.isReady()) {
      PollRequests.Builder frame = PollRequests.newBuilder().addAllCancelled(cancelled);
      cancelled.clear();
      for (int bytes = 0; bytes < FRAME_BYTES && !unsent.isEmpty(); ) {
        PollRequest poll = unsent.pollFirstEntry().getValue();
        bytes += poll.getSerializedSize();
        frame.addPolls(poll);
      }
      stream.send(frame.build().toByteString());
    }
  }

  private void tick() {
    unusedTicks = callers.isEmpty() ? unusedTicks + 1 : 0;
    if (rpc.isCarrying(address)) {
      silentTicks = 0;
    }
    // A paused node keeps its connections open.
    boolean isSilent =
        ++silentTicks >= (followsStall && isReached ? SILENT_TICKS_AFTER_STALL : SILENT_TICKS);
    if (isSilent && !isOver) {
      rpc.suspect(address, loop.nanoTime() - (silentTicks - 1) * TICK_NANOS);
    }
    if (isSilent || unusedTicks >= UNUSED_TICKS_MAX) {
      end("no response from " + address);
    } else if (!isOver) {
      loop.schedule(TICK_NANOS, this::tick);
    }
  }
}
