package io.flotilla.shardkv.top;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.PageKey;
import io.flotilla.internal.v1.Heat;
import io.flotilla.internal.v1.TopRequest;
import io.flotilla.internal.v1.TopResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Samples the calls that a node answers, while somebody asks. It counts every call of a light load.
 * Of a heavier one it takes a random share, so that its cost does not grow. Owned by the loop.
 */
public final class HotKeys {
  /** The longest time of one request. */
  public static final int SECONDS_MAX = 300;

  /** A node reports so many keys and tags for each measure. */
  public static final int REPORTED = 100;

  /** Each takes up to 3 MB. */
  private static final int ASKERS_MAX = 8;

  private static final long NANOS_A_SAMPLE = 500_000;

  /** The share is adjusted after so many samples. */
  private static final int ROUND_SAMPLES = 1_024;

  /** A larger call is always counted, because few of them can carry most bytes. */
  private static final int LARGE_BYTES = 16 << 10;

  private final EventLoop loop;
  private final List<Asker> askers = new ArrayList<>();
  private boolean isOn;
  private final Share calls = new Share();

  /** Conflicts may be rare beside other calls, so they have a share of their own. */
  private final Share conflicts = new Share();

  public HotKeys(EventLoop loop) {
    this.loop = loop;
  }

  /** Whether somebody asks. Nothing needs to be reported otherwise. */
  public boolean isOn() {
    return isOn;
  }

  /** Reports a call that this node has executed and not refused. */
  public void answered(Operation request, Outcome outcome, boolean hasWaitedForLock) {
    boolean isConflict = hasWaitedForLock || CallUses.hasLost(request, outcome);
    boolean isLarge = request.getSerializedSize() + outcome.getSerializedSize() > LARGE_BYTES;
    long times = isLarge ? 1 : (isConflict ? conflicts : calls).draw();
    if (times > 0) {
      for (Heat use : CallUses.of(request, outcome, isConflict)) {
        count(use, times, !CallUses.isOnPrefix(request));
      }
    }
  }

  /** Reports a command that has shared the call of another, and so reaches no shard by itself. */
  public void shared(ByteString key, boolean isRead) {
    long times = calls.draw();
    if (times > 0) {
      Heat.Builder use = Heat.newBuilder().setName(key);
      count((isRead ? use.setReads(1) : use.setWrites(1)).build(), times, true);
    }
  }

  /** Samples for the time of the request, or until its caller has gone. */
  public void serve(TopRequest request, Reply<TopResponse> reply) {
    if (request.getMillis() < 1 || request.getMillis() > SECONDS_MAX * 1_000) {
      reply.fail(RpcFailure.Code.INVALID_ARGUMENT, "a sample lasts at most " + SECONDS_MAX + " s");
    } else if (askers.size() >= ASKERS_MAX) {
      reply.fail(RpcFailure.Code.BUSY, ASKERS_MAX + " others are sampling already");
    } else {
      Asker asker = new Asker(reply);
      calls.reset();
      conflicts.reset();
      isOn = true;
      askers.add(asker);
      var end = loop.schedule(TimeUnit.MILLISECONDS.toNanos(request.getMillis()), asker::end);
      Runnable cancel =
          () -> {
            end.cancel();
            asker.end();
          };
      reply.bytes().onCancelled(() -> loop.execute(cancel));
    }
  }

  private void count(Heat use, long times, boolean isKey) {
    // Each command on a collection uses its head too.
    if (PageKey.is(use.getName())) {
      return;
    }
    ByteString key = HeavyNames.nameOf(use.getName());
    Optional<ByteString> tag = KeySlot.tag(use.getName()).map(HeavyNames::nameOf);
    for (Asker asker : askers) {
      asker.response.setEstimated(asker.response.getEstimated() || times > 1);
      Measure.add(asker.total, use, times);
      tag.ifPresent(name -> asker.tags.add(name, use, times));
      if (isKey) {
        asker.keys.add(key, use, times);
      }
    }
  }

  private final class Asker {
    final Reply<TopResponse> reply;
    final TopResponse.Builder response = TopResponse.newBuilder();
    final Heat.Builder total = Heat.newBuilder();
    final HeavyNames keys = new HeavyNames();
    final HeavyNames tags = new HeavyNames();

    Asker(Reply<TopResponse> reply) {
      this.reply = reply;
    }

    void end() {
      if (askers.remove(this)) {
        isOn = !askers.isEmpty();
        response.addAllKeys(keys.hottest(REPORTED)).addAllTags(tags.hottest(REPORTED));
        reply.answer(response.setTotal(total).build());
      }
    }
  }

  /** Takes one of about {@code stride} calls. The gaps vary, or they could follow a pattern. */
  private final class Share {
    private long stride;
    private long gap;
    private int samples;
    private long roundStartNanos;
    private long chance;

    void reset() {
      stride = 1;
      gap = 1;
      samples = 0;
      roundStartNanos = loop.nanoTime();
    }

    /** How many calls the next one stands for; 0 if it is left out. */
    long draw() {
      if (--gap > 0) {
        return 0;
      }
      long times = stride;
      if (++samples == ROUND_SAMPLES) {
        long now = loop.nanoTime();
        long fitting = stride * ROUND_SAMPLES * NANOS_A_SAMPLE / Math.max(1, now - roundStartNanos);
        // A burst must not blind the sample for what follows it.
        stride = Math.max(1, Math.min(fitting, 4 * stride));
        samples = 0;
        roundStartNanos = now;
      }
      // Knuth's linear congruential generator of MMIX.
      chance = chance * 6364136223846793005L + 1442695040888963407L;
      gap = 1 + (chance >>> Integer.SIZE) % (2 * stride - 1);
      return times;
    }
  }
}
