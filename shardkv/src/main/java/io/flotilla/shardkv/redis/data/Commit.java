package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.atomically.KeyPriorities;
import io.flotilla.client.request.Requests;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.v1.Compare;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Executes jobs at one instant: it reads their rows, runs their rules, and writes if no row that
 * they depend on has changed. After a conflict, it takes priority on the keys and starts again.
 * Owned by the loop.
 */
final class Commit {
  /** Learns what is left to do, after the other jobs have their replies. */
  interface Listener {
    /**
     * The commit is over.
     *
     * @param rest the last jobs, which have not been executed
     * @param areRefused whether the store has refused them together, so that each must try alone
     */
    void ended(List<Job> rest, boolean areRefused);
  }

  private final Store store;
  private final List<Job> jobs;
  private final List<ByteString> keys;
  private final Listener listener;
  private final HeldValues held;
  private KeyPriorities priorities;
  private long readNanos;

  /**
   * @param jobs one job, or several that have the same single key
   */
  Commit(Store store, List<Job> jobs, Listener listener) {
    this.store = store;
    this.jobs = jobs;
    this.keys = jobs.get(0).keys();
    this.listener = listener;
    this.held = new HeldValues(jobs.get(0).memory());
    this.priorities = new KeyPriorities(store.client(), 0);
  }

  void start() {
    Shortcuts.start(inTime(), jobs)
        .ifPresentOrElse(
            replies -> store.when(replies, this::answer, this::shortcutFailed), this::runUnread);
  }

  /** The first job has the earliest deadline. */
  private Store inTime() {
    return store.until(jobs.get(0).deadlineNanos());
  }

  private void shortcutFailed(FlotillaException failure) {
    if (failure.code() == Code.INVALID_ARGUMENT) {
      runUnread();
    } else {
      fail(jobs.size(), failure);
    }
  }

  /** Writes that depend on no row, such as those of SET and MSET, save the read. */
  private void runUnread() {
    run(Collections.emptyMap(), jobs.size());
  }

  private void read() {
    readNanos = store.loop().nanoTime();
    boolean needsValues = jobs.stream().anyMatch(job -> job.rule().needs() != Rule.Needs.HEAD);
    Store inTime = inTime();
    List<CompletableFuture<Outcome>> gets = new ArrayList<>(keys.size());
    for (ByteString key : keys) {
      gets.add(
          held.counting(
              inTime.call(
                  key,
                  needsValues ? Requests.get(key, ReadLevel.LINEARIZABLE) : Requests.exists(key))));
    }
    store.when(
        Store.all(gets),
        outcomes -> {
          Map<ByteString, GetResponse> stored = new TreeMap<>(KeyOrder.UNSIGNED);
          for (int i = 0; i < keys.size(); i++) {
            stored.put(keys.get(i), outcomes.get(i).getGet());
          }
          run(stored, jobs.size());
        },
        // The other jobs may be of connections that have room.
        failure -> fail(held.isRefused() ? 1 : jobs.size(), failure));
  }

  /** Runs up to {@code count} jobs, and commits them. */
  private void run(Map<ByteString, GetResponse> stored, int count) {
    Rows rows = new Rows(stored, store.epochMillis().getAsLong());
    List<Reply> replies = new ArrayList<>(count);
    int untilCreated = 0;
    for (Job job : jobs.subList(0, count)) {
      if (!replies.isEmpty() && mustWait(job, rows)) {
        break;
      }
      replies.add(job.rule().apply(job.request(), rows));
      if (rows.lacksRows()) {
        read();
        return;
      }
      if (count > 1 && rows.mayBeCreated(keys.get(0))) {
        untilCreated = replies.size();
      }
    }
    // SAFETY redis-created-keys-are-written: a WATCH would miss a key that came and went
    if (untilCreated > 0 && untilCreated < replies.size()) {
      run(stored, untilCreated);
      return;
    }
    List<Compare> compares = rows.compares();
    List<Write> writes = rows.writes();
    // SAFETY redis-only-one-get-needs-no-commit: several gets are answered at different moments
    if (!writes.isEmpty() || compares.size() > 1) {
      commit(compares, writes, replies);
      return;
    }
    answerReads(replies);
  }

  /** Nothing was written, so an EXEC can still fail if an absent key has come and gone. */
  private void answerReads(List<Reply> replies) {
    Optional<WatchedKeys> absent = jobs.get(0).absent();
    if (absent.isEmpty() || replies.get(0).equals(Reply.NIL_ARRAY)) {
      answer(replies);
      return;
    }
    store.when(
        absent.get().haveStayedAbsent(inTime()),
        have -> answer(have ? replies : List.of(Reply.NIL_ARRAY)),
        failure -> fail(1, failure));
  }

  private boolean mustWait(Job job, Rows rows) {
    return rows.hasWorkedEnough()
        || (job.rule().needs() == Rule.Needs.VERSION && rows.isWritten(keys.get(0)));
  }

  private void commit(List<Compare> compares, List<Write> writes, List<Reply> replies) {
    Consumer<FlotillaException> failed = failure -> fail(replies.size(), failure);
    if (store.isTooLateFor(jobs.get(0).deadlineNanos())) {
      fail(1, new FlotillaException(Code.BUSY, "reading the keys has taken too long"));
    } else if (compares.isEmpty() && writes.size() == 1) {
      priorities.end();
      store.when(Shortcuts.write(inTime(), writes.get(0)), any -> answer(replies), failed);
    } else {
      store.when(
          transact(priorities.pass(Transaction.when(compares).then(writes)), !writes.isEmpty()),
          result -> {
            if (!result.succeeded()) {
              retry();
            } else if (writes.isEmpty()) {
              answerReads(replies);
            } else {
              answer(replies);
            }
          },
          failed);
    }
  }

  private CompletableFuture<TransactionResult> transact(Transaction transaction, boolean writes) {
    Optional<WatchedKeys> absent = jobs.get(0).absent().filter(any -> writes);
    // SAFETY redis-absent-keys-are-checked-under-lock: one could come and go before the commit
    if (absent.isPresent()) {
      return inTime()
          .client()
          .transactIf(transaction, () -> absent.get().haveStayedAbsent(inTime()));
    }
    return inTime().client().transact(transaction);
  }

  private void release() {
    priorities.end();
    held.release();
  }

  private void retry() {
    release();
    if (store.isTooLateFor(jobs.get(0).deadlineNanos())) {
      fail(1, new FlotillaException(Code.BUSY, "other writers keep changing the keys"));
      return;
    }
    priorities = new KeyPriorities(inTime().client(), store.random().nextLong() | 1);
    store.when(
        priorities.take(keys, store.loop().nanoTime() - readNanos, () -> false),
        any -> read(),
        failure -> read());
  }

  private void answer(List<Reply> replies) {
    release();
    for (int i = 0; i < replies.size(); i++) {
      jobs.get(i).done().accept(replies.get(i));
    }
    listener.ended(jobs.subList(replies.size(), jobs.size()), false);
  }

  /** Fails the first {@code count} jobs. */
  private void fail(int count, FlotillaException failure) {
    release();
    // A full disk or a standby refuses only some commands. Neither code leaves an outcome open.
    if (count > 1 && (failure.code() == Code.NO_SPACE || failure.code() == Code.RESERVED)) {
      listener.ended(jobs, true);
      return;
    }
    jobs.subList(0, count).forEach(job -> job.fail(failure));
    listener.ended(jobs.subList(count, jobs.size()), false);
  }
}
