package io.flotilla.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.BatchResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The batched stream to one node. What gathers leaves as one frame when the stream is ready and
 * {@link FramePace} says that it is time. Owned by the loop.
 */
final class NodeStream {
  private static final String BATCH = "flotilla.v1.Kv/Batch";
  private static final int FRAME_BYTES = 1 << 20;

  /** Between two frames of a node that has much to answer. */
  private static final long SILENCE_NANOS_MAX = 500_000_000;

  /** What a stream tells its owner, on the loop. */
  interface Listener {
    /** The node answered an attempt, which is forgotten here. */
    void onOutcome(Attempt attempt, Outcome outcome);

    /** The stream is over: attempts that were sent and not answered, and those that never left. */
    void onOver(List<Attempt> unanswered, List<Attempt> unsent);
  }

  final String address;

  private final EventLoop loop;
  private final Reachability reachability;
  private final Listener listener;
  private final RpcStream stream;
  private final ArrayDeque<Attempt> queue = new ArrayDeque<>();
  private final AttemptTable sent = new AttemptTable();
  private final FramePace pace = new FramePace();

  /** Sent attempts that their node need not finish. */
  private final List<Long> cancelled = new ArrayList<>();

  private final TreeMap<Integer, Lane> lanes = new TreeMap<>();
  private long heardNanos;
  private int withdrawn;
  private boolean isFlushQueued;
  private boolean isAlarmSet;
  private boolean isOver;

  NodeStream(
      String address, Rpc rpc, EventLoop loop, Reachability reachability, Listener listener) {
    this.address = address;
    this.reachability = reachability;
    this.loop = loop;
    this.listener = listener;
    this.heardNanos = loop.nanoTime();
    this.stream =
        rpc.open(
            address,
            BATCH,
            new RpcStream.Listener() {
              @Override
              public void onFrame(ByteString frame, Runnable taken) {
                loop.execute(
                    () -> {
                      received(frame);
                      taken.run();
                    });
              }

              @Override
              public void onReady() {
                loop.execute(NodeStream.this::ready);
              }

              @Override
              public void onClosed(RpcFailure reason) {
                loop.execute(() -> closed(reason));
              }
            });
  }

  boolean isOver() {
    return isOver;
  }

  /** Whether nothing waits to leave or for an answer. */
  boolean isIdle() {
    return queue.isEmpty() && sent.size() == 0;
  }

  /** Whether the node has said anything a short while ago. */
  boolean isHeard(long nowNanos) {
    return nowNanos - heardNanos < SILENCE_NANOS_MAX;
  }

  /** What this node is asked for one group: its mutations, its scans, or all else. */
  Lane lane(int gid, PendingCall call) {
    int kind = call.isMutation ? 1 : call.isScan() ? 2 : 0;
    return lanes.computeIfAbsent(3 * gid + kind, ignored -> new Lane(loop.nanoTime()));
  }

  /** Queues an attempt; it leaves at the end of the present turn if it is time for a frame. */
  void send(Attempt attempt) {
    queue.add(attempt);
    flushSoon();
  }

  /** Takes {@code attempt} back. Returns whether it had not left and now never will. */
  boolean withdraw(Attempt attempt) {
    if (!attempt.isQueued()) {
      return false;
    }
    attempt.withdrawn();
    withdrawn++;
    // A node that never takes anything must not gather what was meant for it.
    if (2 * withdrawn > queue.size()) {
      queue.removeIf(queued -> !queued.isQueued());
      withdrawn = 0;
    }
    return true;
  }

  /** Nobody waits for {@code attempt} any more: it does not leave, or its answer is dropped. */
  void forget(Attempt attempt) {
    if (!withdraw(attempt) && sent.remove(attempt.id).isPresent() && attempt.call.isScan()) {
      cancelled.add(attempt.id);
      flushSoon();
    }
  }

  /** Ends the stream; nothing is told of attempts still in it. */
  void close() {
    isOver = true;
    stream.close();
  }

  private void ready() {
    reachability.connected(address);
    flush();
  }

  /** A node ends a stream as UNAVAILABLE only instead of accepting it. */
  private void closed(RpcFailure reason) {
    boolean isUnsent = reason.code() == RpcFailure.Code.UNSENT;
    if (isUnsent) {
      reachability.failed(address, reason.message(), loop.nanoTime());
    }
    over(!isUnsent && reason.code() != RpcFailure.Code.UNAVAILABLE);
  }

  /** What the present turn still adds leaves with the rest. */
  private void flushSoon() {
    if (!isFlushQueued) {
      isFlushQueued = true;
      loop.execute(this::flush);
    }
  }

  private void flush() {
    isFlushQueued = false;
    long waitNanos = pace.waitNanos(queue.size() - withdrawn, loop.nanoTime());
    if (waitNanos == 0 || !cancelled.isEmpty()) {
      sendAll();
    } else if (!isAlarmSet && !queue.isEmpty()) {
      isAlarmSet = true;
      loop.schedule(waitNanos, this::alarm);
    }
  }

  private void alarm() {
    isAlarmSet = false;
    flush();
  }

  private void sendAll() {
    while (!isOver && !(queue.isEmpty() && cancelled.isEmpty()) && stream.isReady()) {
      BatchRequest.Builder frame = BatchRequest.newBuilder().addAllCancelled(cancelled);
      cancelled.clear();
      long now = loop.nanoTime();
      long first = queue.isEmpty() ? 0 : queue.element().id;
      int bytes = 0;
      while (!queue.isEmpty() && bytes < FRAME_BYTES) {
        Attempt attempt = queue.remove();
        if (attempt.isQueued()) {
          Operation operation = attempt.sent(now);
          sent.add(attempt);
          bytes += operation.getSerializedSize();
          frame.addOperations(operation);
        } else {
          withdrawn--;
        }
      }
      if (bytes > 0) {
        pace.sent(first, frame.getOperationsCount(), now);
      }
      if (bytes > 0 || frame.getCancelledCount() > 0) {
        stream.send(frame.build().toByteString());
      }
    }
  }

  private void received(ByteString frame) {
    long now = loop.nanoTime();
    heardNanos = now;
    try {
      for (Outcome outcome : BatchResponse.parseFrom(frame).getOutcomesList()) {
        pace.answered(outcome.getCall());
        sent.remove(outcome.getCall()).ifPresent(attempt -> answered(attempt, outcome, now));
      }
      if (!queue.isEmpty()) {
        flushSoon();
      }
    } catch (InvalidProtocolBufferException malformed) {
      // Who closes hears nothing more, so the end has to be told from here.
      stream.close();
      over(true);
    }
  }

  private void answered(Attempt attempt, Outcome outcome, long nowNanos) {
    if (!outcome.hasRefusal()) {
      attempt.done(nowNanos);
    }
    listener.onOutcome(attempt, outcome);
  }

  /**
   * @param mayHaveArrived whether what was given to the stream can have reached the node
   */
  private void over(boolean mayHaveArrived) {
    if (isOver) {
      return;
    }
    isOver = true;
    List<Attempt> unsent = new ArrayList<>();
    for (Attempt attempt : queue) {
      if (attempt.isQueued()) {
        attempt.withdrawn();
        unsent.add(attempt);
      }
    }
    queue.clear();
    List<Attempt> given = sent.removeAll();
    if (mayHaveArrived) {
      listener.onOver(given, unsent);
    } else {
      given.addAll(unsent);
      listener.onOver(List.of(), given);
    }
  }
}
