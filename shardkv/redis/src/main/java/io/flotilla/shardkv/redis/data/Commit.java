package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.atomically.KeyPriorities;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import io.flotilla.shardkv.redis.data.ScriptLanes.Lane;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.v1.Compare;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Executes jobs at one instant: it reads their rows, runs their rules, and writes if no row that
 * they depend on has changed. After a conflict, it takes priority on the keys and starts again. A
 * pipeline on several keys is handed back instead, because its jobs need not be atomic. Owned by
 * the loop.
 */
final class Commit {
  /**
   * A full disk, a standby, an old feature level and the limits of a transaction refuse only some
   * commands. None of these codes leaves an outcome open.
   */
  private static final List<Code> REFUSALS_OF_SOME =
      List.of(Code.NO_SPACE, Code.RESERVED, Code.UNSUPPORTED, Code.INVALID_ARGUMENT);

  private final Store store;
  private final List<Job> jobs;
  private final CommitListener listener;
  private final HeldValues held;
  private final Map<ByteString, Long> times = new TreeMap<>(KeyOrder.UNSIGNED);
  private final Optional<ScriptRuns> scripts;

  /** The keys of the jobs, and those that a script has used in its last run. */
  private List<ByteString> keys;

  private KeyPriorities priorities;
  private long readNanos;
  private long readMillis;

  /** When the last clock was read. */
  private long clockNanos;

  /**
   * The lane of the last run, in which the scripts go on when they have the rows that it lacked.
   */
  private Lane lastLane = Lane.INLINE;

  /** Whether no other connection waits for this commit, so that it may use the slow lane. */
  private boolean isAside;

  private boolean hasExceededSlowLane;

  /** The commands that the scripts of the last draft have called in vain. */
  private List<String> missing = List.of();

  /**
   * @param jobs those of one key, or those of one connection. A job with absent keys is alone.
   */
  Commit(Store store, List<Job> jobs, CommitListener listener) {
    this.store = store;
    this.jobs = jobs;
    this.keys = Job.keysOf(jobs);
    this.listener = listener;
    this.held = new HeldValues(jobs.get(0).memory());
    this.priorities = new KeyPriorities(store.client(), store.client()::groupOf, 0);
    this.scripts =
        hasScript(jobs)
            ? Optional.of(new ScriptRuns(store, jobs, failure -> fail(1, failure)))
            : Optional.empty();
  }

  private static boolean hasScript(List<Job> jobs) {
    for (Job job : jobs) {
      if (job.rule().hasScript()) {
        return true;
      }
    }
    return false;
  }

  void start() {
    if (scripts.isPresent()) {
      read();
      return;
    }
    Shortcuts.start(inTime(), jobs)
        .ifPresentOrElse(
            replies -> store.when(replies, this::shortcutEnded, this::shortcutFailed),
            this::runUnread);
  }

  /** The first job has the earliest deadline. */
  private Store inTime() {
    return store.until(jobs.get(0).deadlineNanos());
  }

  private void shortcutEnded(List<Reply> replies) {
    if (lacksRoom(0, replies)) {
      waitForRoom();
    } else {
      answer(replies);
    }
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
    run(new TreeMap<>(KeyOrder.UNSIGNED));
  }

  private void read() {
    readNanos = store.loop().nanoTime();
    readMillis = store.epochMillis().getAsLong();
    clockNanos = readNanos;
    lastLane = Lane.INLINE;
    read(keys, new TreeMap<>(KeyOrder.UNSIGNED));
  }

  private void read(List<ByteString> lacking, NavigableMap<ByteString, GetResponse> stored) {
    boolean needsValues = jobs.stream().anyMatch(job -> job.rule().needs() != Rule.Needs.HEAD);
    Store inTime = inTime();
    List<CompletableFuture<Outcome>> gets = new ArrayList<>(lacking.size());
    for (ByteString key : lacking) {
      gets.add(
          held.counting(
              inTime.call(
                  key,
                  needsValues ? Requests.get(key, ReadLevel.LINEARIZABLE) : Requests.exists(key))));
    }
    store.when(
        Futures.all(gets),
        outcomes -> {
          for (int i = 0; i < lacking.size(); i++) {
            stored.put(lacking.get(i), outcomes.get(i).getGet());
          }
          run(stored);
        },
        // The other jobs may be of connections that have room.
        failure -> fail(held.isRefused() && !isPipeline() ? 1 : jobs.size(), failure));
  }

  private boolean isPipeline() {
    return jobs.size() > 1 && keys.size() > 1;
  }

  private void run(NavigableMap<ByteString, GetResponse> stored) {
    if (scripts.isPresent()) {
      runScripts(stored, lastLane);
    } else {
      follow(
          Draft.of(jobs, () -> new Rows(stored, times, store.epochMillis().getAsLong())), stored);
    }
  }

  private void runScripts(NavigableMap<ByteString, GetResponse> stored, Lane lane) {
    scripts
        .orElseThrow()
        .draft(
            lane,
            trial -> new Rows(stored, times, readMillis, trial),
            draft -> followScripts(draft, stored, lane));
  }

  private void followScripts(Draft draft, NavigableMap<ByteString, GetResponse> stored, Lane lane) {
    Trial trial = draft.trial();
    lastLane = lane;
    if (!trial.uses().isEmpty()) {
      keys =
          Stream.concat(jobs.get(0).keys().stream(), trial.uses().stream().map(Trial.Use::key))
              .distinct()
              .toList();
    }
    if (trial.mustBeAlone()) {
      handBack();
    } else if (jobs.size() == 1 && keys.size() > store.keysMax()) {
      answer(List.of(Multi.tooManyKeys(store.keysMax())));
    } else if (draft.rows().lacksRows()) {
      Stream<ByteString> wanted =
          Stream.concat(keys.stream(), scripts.orElseThrow().takeGuesses(trial));
      read(wanted.filter(key -> !stored.containsKey(key)).distinct().toList(), stored);
    } else if (trial.isExceeded() && lane == Lane.INLINE) {
      runScripts(stored, Lane.QUICK);
    } else if (trial.isExceeded() && lane == Lane.QUICK) {
      slowDown(stored);
    } else {
      hasExceededSlowLane |= trial.isExceeded();
      follow(draft, stored);
    }
  }

  private void slowDown(NavigableMap<ByteString, GetResponse> stored) {
    if (isAside) {
      if (hasExceededSlowLane) {
        // Other writers must not wait for a loop that is probably endless.
        priorities.end();
      }
      runScripts(stored, Lane.SLOW);
      return;
    }
    release();
    Commit alone = alone(jobs.get(0), listener.setAside(jobs.get(0), jobs.subList(1, jobs.size())));
    alone.isAside = true;
    alone.start();
  }

  private Commit alone(Job job, LongConsumer over) {
    return new Commit(store, List.of(job), (rest, areRefused) -> over.accept(job.deadlineNanos()));
  }

  private boolean lacksRoom(int index, List<Reply> replies) {
    Job job = jobs.get(index);
    return job.isRead()
        && !job.memory().admit(ReplyWriter.bytesMax(replies.get(index)))
        && job.memory().mayWait();
  }

  /** The first job holds nothing while its client reads, and other connections go on. */
  private void waitForRoom() {
    release();
    Job job = jobs.get(0);
    LongConsumer over = listener.setAside(job, jobs.subList(1, jobs.size()));
    job.memory()
        .await(
            () -> {
              if (job.memory().isClosed()) {
                job.fail(noRoom());
                over.accept(job.deadlineNanos());
              } else {
                alone(job.extendedTo(store.newDeadlineNanos()), over).start();
              }
            });
  }

  private static FlotillaException noRoom() {
    return new FlotillaException(Code.BUSY, CallerMemory.FULL.message());
  }

  private void follow(Draft draft, NavigableMap<ByteString, GetResponse> stored) {
    if (draft.rows().lacksRows()) {
      read();
    } else if (!draft.rows().lackingTime().isEmpty()) {
      readTimes(draft.rows().lackingTime(), () -> run(stored));
    } else if (lacksRoom(0, draft.replies())) {
      waitForRoom();
    } else if (IntStream.range(1, draft.replies().size())
        .anyMatch(i -> lacksRoom(i, draft.replies()))) {
      handBack();
    } else if (!held.add(Math.max(0, draft.madeBytes(jobs) - held.bytes()))) {
      fail(draft.replies().size(), noRoom());
    } else {
      finishInTime(draft, stored);
    }
  }

  /**
   * The next script on these keys, at whichever node, must not see a time that one here has seen.
   */
  private void finishInTime(Draft draft, NavigableMap<ByteString, GetResponse> stored) {
    draft.rows().trial().ifPresent(trial -> missing = List.copyOf(trial.missing()));
    long earlyNanos =
        clockNanos
            + draft.rows().trial().map(Trial::tickedNanos).orElse(0L)
            - store.loop().nanoTime();
    if (scripts.isPresent() && earlyNanos > 0) {
      store.loop().schedule(earlyNanos, () -> finish(draft, stored));
    } else {
      finish(draft, stored);
    }
  }

  private void readTimes(List<ByteString> lacking, Runnable then) {
    Store inTime = inTime();
    store.when(
        Futures.all(lacking.stream().map(inTime::timeOf).toList()),
        found -> {
          for (int i = 0; i < lacking.size(); i++) {
            times.put(lacking.get(i), found.get(i));
          }
          clockNanos = store.loop().nanoTime();
          then.run();
        },
        failure -> fail(jobs.size(), failure));
  }

  private void finish(Draft draft, NavigableMap<ByteString, GetResponse> stored) {
    List<Compare> compares = draft.rows().compares();
    List<Write> writes = draft.rows().writes(store.level().getAsInt());
    if (isPipeline() && writes.isEmpty() && compares.size() > 1) {
      store.when(
          SteadyRows.changed(inTime(), draft.rows().keysRead(), stored),
          changed -> answerUpTo(changed, draft.replies()),
          failure -> fail(jobs.size(), failure));
      return;
    }
    // SAFETY redis-only-one-get-needs-no-commit: several gets are answered at different moments
    if (!writes.isEmpty() || compares.size() > 1) {
      commit(compares, writes, draft.replies());
      return;
    }
    answerReads(draft.replies());
  }

  /** A first job with one key took effect when that key was read, which was before all others. */
  private void answerUpTo(Set<ByteString> changed, List<Reply> replies) {
    int count = jobs.get(0).keys().size() == 1 ? 1 : 0;
    for (; count < replies.size(); count++) {
      // SAFETY redis-pipelined-reads-are-steady: a later read could show an earlier moment
      if (jobs.get(count).keys().stream().anyMatch(changed::contains)) {
        break;
      }
    }
    if (count == 0) {
      handBack();
    } else {
      answer(replies.subList(0, count));
    }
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
    // Further tries would hold more and more locks for a round in each shard.
    return isPipeline()
        ? inTime().client().transactOnce(transaction)
        : inTime().client().transact(transaction);
  }

  private void release() {
    priorities.end();
    held.release();
  }

  private void retry() {
    if (isPipeline()) {
      handBack();
      return;
    }
    release();
    times.clear();
    if (store.isTooLateFor(jobs.get(0).deadlineNanos())) {
      fail(1, new FlotillaException(Code.BUSY, "other writers keep changing the keys"));
      return;
    }
    priorities =
        new KeyPriorities(
            inTime().client(), store.client()::groupOf, store.random().nextLong() | 1);
    store.when(
        priorities.take(keys, store.loop().nanoTime() - readNanos, () -> false),
        any -> readInTurn(),
        failure -> read());
  }

  /** A turn at a key that other nodes want too is dear, so all who wait for it here share it. */
  private void readInTurn() {
    List<Job> later = keys.size() == 1 ? listener.takeLater(jobs.size()) : List.of();
    if (later.isEmpty()) {
      read();
      return;
    }
    Commit larger =
        new Commit(store, Stream.concat(jobs.stream(), later.stream()).toList(), listener);
    larger.priorities = priorities;
    larger.read();
  }

  private void answer(List<Reply> replies) {
    release();
    missing.forEach(store.onMissing());
    if (store.hotKeys().isOn() && replies.size() > 1) {
      reportShared(jobs.subList(0, replies.size()));
    }
    for (int i = 0; i < replies.size(); i++) {
      jobs.get(i).done().accept(replies.get(i));
    }
    listener.ended(jobs.subList(replies.size(), jobs.size()), false);
  }

  /** The shard of a key sees only one read and one write of a commit. */
  private void reportShared(List<Job> answered) {
    Set<ByteString> read = new LinkedHashSet<>();
    Set<ByteString> written = new LinkedHashSet<>();
    for (Job job : answered) {
      for (ByteString key : job.keys()) {
        if (!(job.isRead() ? read : written).add(key)) {
          store.hotKeys().shared(key, job.isRead());
        }
      }
    }
  }

  private void handBack() {
    release();
    listener.ended(jobs, true);
  }

  /** Fails the first {@code count} jobs. */
  private void fail(int count, FlotillaException failure) {
    boolean isCrowded = held.isRefused() || (isPipeline() && failure.code() == Code.BUSY);
    if ((count > 1 || isPipeline()) && (isCrowded || REFUSALS_OF_SOME.contains(failure.code()))) {
      handBack();
      return;
    }
    if (held.isRefused() && jobs.get(0).memory().mayWait()) {
      waitForRoom();
      return;
    }
    release();
    jobs.subList(0, count).forEach(job -> job.fail(failure));
    listener.ended(jobs.subList(count, jobs.size()), false);
  }
}
