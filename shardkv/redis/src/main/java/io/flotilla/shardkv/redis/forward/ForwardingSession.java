package io.flotilla.shardkv.redis.forward;

import io.flotilla.base.call.InternalApi.RedisCommits;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ForwardStep;
import io.flotilla.internal.v1.ForwardedRun;
import io.flotilla.raft.host.Seams;
import java.util.LinkedHashMap;
import java.util.Map;

/** The guests that one origin has at this host. Owned by the loop. */
public final class ForwardingSession {
  /** Starts the jobs of a run, or else ends its guest. */
  public interface Welcome {
    void start(ForwardedRun run, InboundBatch guest);
  }

  /** An origin waits for three times as long. */
  private static final long SIGN_NANOS = Hosts.PATIENCE_NANOS / 3;

  private final EventLoop loop;
  private final Alarm sign;
  private final long timeoutNanos;
  private final Welcome welcome;
  private final CallerMemory memory;
  private final Link link;

  /** A guest stays until its origin has ended it. The memory of the stream bounds them. */
  private final Map<Long, InboundBatch> guests = new LinkedHashMap<>();

  private ForwardingSession(EventLoop loop, RpcStream stream, long timeoutNanos, Welcome welcome) {
    this.loop = loop;
    this.sign = new Alarm(loop, this::showLife);
    this.timeoutNanos = timeoutNanos;
    this.welcome = welcome;
    this.memory = stream.memory();
    this.link = new Link(loop, listener -> stream, this::take, this::closed);
  }

  /**
   * Takes the runs of other nodes from now on.
   *
   * @param timeoutNanos the time that an origin has for a command
   */
  public static void serve(Seams seams, long timeoutNanos, Welcome welcome) {
    seams
        .server()
        .bindStream(
            RedisCommits.FORWARD.name(),
            stream -> new ForwardingSession(seams.loop(), stream, timeoutNanos, welcome).link);
  }

  private void take(ForwardStep step) {
    InboundBatch guest = guests.get(step.getRun());
    if (guest == null && step.hasStart()) {
      begin(step.getRun(), step.getStart());
    } else if (guest != null && step.hasAccept()) {
      guest.accepted();
    } else if (guest != null) {
      guests.remove(step.getRun());
      guest.withdraw();
      guest.release();
    }
  }

  private void begin(long id, ForwardedRun run) {
    if (!memory.hasRoom(run.getSerializedSize())) {
      link.send(id, ForwardStep.newBuilder().setEnd(true));
      return;
    }
    InboundBatch guest = new InboundBatch(link, id, run, memory);
    guests.put(id, guest);
    sign.ringWithin(SIGN_NANOS);
    welcome.start(run, guest);
  }

  private void showLife() {
    guests.values().forEach(InboundBatch::showLife);
    if (guests.values().stream().anyMatch(guest -> !guest.isOver())) {
      sign.ringWithin(SIGN_NANOS);
    }
  }

  private void closed() {
    guests.values().forEach(InboundBatch::withdraw);
    // The origin may ask for the outcomes of its commits until its commands time out.
    loop.schedule(timeoutNanos, () -> guests.values().forEach(InboundBatch::release));
  }
}
