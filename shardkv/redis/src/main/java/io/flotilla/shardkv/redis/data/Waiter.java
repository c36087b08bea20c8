package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.shardkv.redis.BlockedCommand;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.commit.Job;
import io.flotilla.shardkv.redis.data.WaitLines.Line;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Blocking;
import io.flotilla.shardkv.redis.scheduling.KeyQueues;
import io.flotilla.shardkv.redis.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One blocking command. Each of its attempts is an ordinary job. After one that has found nothing,
 * it rests in the {@link WaitLines} of its keys. Owned by the loop.
 */
final class Waiter implements BlockedCommand, Job.Retrier {
  /** The pause after an attempt that has failed without effect. */
  private static final long PAUSE_NANOS = 200_000_000L;

  /** About 70 years, so that no sum of times overflows. */
  private static final long TIMEOUT_MILLIS_MAX = 1L << 41;

  /** The memory of a line and its watch, apart from the key. */
  private static final int LINE_BYTES = 1_536;

  private static final List<Code> PASSING =
      List.of(Code.UNAVAILABLE, Code.BUSY, Code.SESSION_EXPIRED);

  private final Store store;
  private final KeyQueues queues;
  private final WaitLines allLines;
  private final Job job;
  private final Blocking.Wait wait;
  private final long ticket;
  private final long beganNanos;
  private final Alarm timeout;
  private final Alarm pause;
  private Request request;
  private Runnable onWaiting = () -> {};
  private Runnable onOver = () -> {};
  private Runnable leaveOrder = () -> {};
  private List<Line> lines = List.of();
  private long heldBytes;

  /** The reports of its lines when the last attempt began. */
  private List<Long> reports = List.of();

  /** Nil would claim that the keys were empty, so it needs an attempt that has found them so. */
  private Reply atTimeout = Reply.NIL_ARRAY;

  /** The reply that waits for the outcome of a pop. */
  private Optional<Reply> released = Optional.empty();

  private boolean hasFoundEmpty;
  private boolean isTrying;
  private boolean mayHaveTaken;
  private boolean isOver;

  /**
   * @param job the command as it would run without waiting
   */
  Waiter(Store store, KeyQueues queues, WaitLines allLines, Job job, Blocking.Wait wait) {
    this.store = store;
    this.queues = queues;
    this.allLines = allLines;
    this.job = job;
    this.wait = wait;
    this.request = job.request();
    this.ticket = allLines.nextTicket();
    this.beganNanos = store.loop().nanoTime();
    this.timeout = new Alarm(store.loop(), () -> release(atTimeout));
    this.pause = new Alarm(store.loop(), this::afterPause);
  }

  /** Begins when the earlier commands of the connection have ended. */
  void start(Runnable over) {
    if (isOver) {
      over.run();
    } else {
      leaveOrder = over;
      attempt();
    }
  }

  /** Leaves its rest, and tries the command. */
  void attempt() {
    isTrying = true;
    mayHaveTaken = false;
    reports = lines.stream().map(Line::reports).toList();
    lines.forEach(line -> line.beginAttempt(ticket));
    Optional<RpcFailure> refusal = isWaiting() ? checkRights() : Optional.empty();
    if (refusal.isEmpty()) {
      queues.add(job.attempt(this, request, !hasFoundEmpty, store.newDeadlineNanos(), wait.keys()));
    } else if (refusal.get().isDenial()) {
      finish(Failures.of(refusal.get()));
    } else {
      failed(new FlotillaException(Code.UNAVAILABLE, refusal.get().message()));
    }
  }

  /** Has the last word before a write that gives the attempt this reply. */
  @Override
  public boolean mayCommit(Reply reply) {
    boolean takes = isWrite() && next(reply).isEmpty();
    mayHaveTaken = false;
    // SAFETY redis-pops-need-their-client: the element would go to nobody
    if (takes && !isWanted()) {
      return false;
    }
    mayHaveTaken = takes;
    return true;
  }

  private boolean isWanted() {
    return !isOver
        && released.isEmpty()
        && !job.caller().memory().isClosed()
        && checkRights().isEmpty();
  }

  @Override
  public void answered(Reply reply) {
    Optional<Request> next = next(reply);
    if (next.isEmpty()) {
      finish(reply);
    } else if (goesOn(Reply.NIL_ARRAY)) {
      request = next.get();
      hasFoundEmpty = true;
      for (int i = 0; i < reports.size(); i++) {
        lines.get(i).foundEmpty(reports.get(i));
      }
      if (wait.takes() || reports.equals(lines.stream().map(Line::reports).toList())) {
        rest();
      } else {
        attempt();
      }
    }
  }

  @Override
  public void failed(FlotillaException failure) {
    if (failure.code() == Code.UNKNOWN_OUTCOME && !mayHaveTaken) {
      // Only other jobs of its commit have written.
      failed(new FlotillaException(Code.UNAVAILABLE, "the key's group did not answer in time"));
    } else if (!PASSING.contains(failure.code())) {
      finish(Failures.of(failure));
    } else if (goesOn(hasFoundEmpty ? Reply.NIL_ARRAY : Failures.of(failure))) {
      pause.ringIn(PAUSE_NANOS);
    }
  }

  /** Ends an attempt that has had no effect, and returns whether the command still waits. */
  private boolean goesOn(Reply replyAtTimeout) {
    endAttempt();
    atTimeout = replyAtTimeout;
    released.ifPresent(this::finish);
    if (!isOver && !isWaiting()) {
      beginToWait();
    }
    return !isOver;
  }

  private void beginToWait() {
    List<ByteString> keys = wait.keys().stream().distinct().toList();
    long bytes = keys.stream().mapToLong(key -> LINE_BYTES + key.size()).sum();
    if (!job.caller().memory().hasRoom(bytes)) {
      finish(Failures.of(CallerMemory.FULL));
      return;
    }
    heldBytes = bytes;
    job.caller().memory().add(bytes);
    lines =
        keys.stream().map(key -> allLines.join(key, wait, job.caller().access().number())).toList();
    if (wait.timeoutMillis() > 0) {
      long millis = Math.min(wait.timeoutMillis(), TIMEOUT_MILLIS_MAX);
      timeout.ringBy(beganNanos + TimeUnit.MILLISECONDS.toNanos(millis));
    }
    onWaiting.run();
  }

  private void afterPause() {
    if (wait.takes() && hasFoundEmpty) {
      rest();
    } else {
      attempt();
    }
  }

  private void rest() {
    lines.forEach(line -> line.rest(ticket, this));
  }

  private void endAttempt() {
    mayHaveTaken = false;
    if (isTrying) {
      isTrying = false;
      lines.forEach(Line::endAttempt);
    }
  }

  private void finish(Reply reply) {
    if (isOver) {
      return;
    }
    isOver = true;
    endAttempt();
    timeout.cancel();
    pause.cancel();
    lines.forEach(line -> line.leave(ticket));
    if (heldBytes > 0) {
      job.caller().memory().add(-heldBytes);
    }
    leaveOrder.run();
    job.done().accept(reply);
    onOver.run();
  }

  private Optional<Request> next(Reply reply) {
    return ((Blocking) job.rule().function()).next(request, reply);
  }

  /** The caller's quota was charged once, when the command arrived. */
  private Optional<RpcFailure> checkRights() {
    return job.rule().command().check(request, job.caller().access());
  }

  boolean isOver() {
    return isOver;
  }

  @Override
  public void listen(Runnable waiting, Runnable over) {
    onWaiting = waiting;
    onOver = over;
  }

  @Override
  public boolean isWrite() {
    return !job.isRead();
  }

  @Override
  public boolean isWaiting() {
    return !lines.isEmpty();
  }

  @Override
  public void release(Reply reply) {
    // SAFETY redis-timeouts-await-the-pop: the element would be gone, and its client told nil
    if (mayHaveTaken) {
      released = Optional.of(reply);
      return;
    }
    finish(reply);
  }
}
