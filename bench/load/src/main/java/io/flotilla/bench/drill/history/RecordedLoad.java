package io.flotilla.bench.drill.history;

import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.sim.history.FaultLine;
import io.flotilla.sim.history.InitLine;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.Operation;
import io.flotilla.sim.history.check.CheckBudget;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Clients that read and write continuously and record their history in a file as they go.
 *
 * <p>Call the methods from one thread other than the load's loop. They block until the loop has
 * handled them.
 */
public final class RecordedLoad implements AutoCloseable {
  /** The maximum number of clients that contend on the compare-and-set keys. */
  private static final int CAS_USERS_MAX = 12;

  private static final int FINAL_READERS = 64;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * The CPU time limit of the check. A million operations take seconds, so a check this long will
   * not finish.
   */
  private static final long CHECK_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  /** Each period of this many operations starts with a burst on one key. */
  private static final int CROWD_EVERY = 8_192;

  private static final int CROWD_OPERATIONS = 1_024;

  private final ThreadEventLoop loop;
  private final FlotillaClient client;
  private final List<String> keys;
  private final Habits habits;
  private final Path file;
  private final HistoryFile history;
  private final GrowingKeys growing = new GrowingKeys();
  private final SplittableRandom random;
  private final Map<String, Long> refusals = new TreeMap<>();
  private final Map<Long, StepOutcome> outcomes = new TreeMap<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final CompletableFuture<Void> died = new CompletableFuture<>();
  private final Book book = new Book();
  private StepMeter meter = new StepMeter(System.nanoTime());
  private Optional<FinalReads> finalReads = Optional.empty();
  private boolean isStopping;
  private boolean isAbandoned;
  private long stoppedNanos;
  private int running;
  private int names;
  private long begun;

  /**
   * Creates a load without starting it.
   *
   * @param client closed by the caller
   * @param loaded the initial rows, which no other client may write
   * @param file receives the history, in the format that {@code check} reads
   */
  public RecordedLoad(
      FlotillaClient client, SortedMap<String, String> loaded, Habits habits, Path file)
      throws IOException {
    this.client = client;
    this.keys = List.copyOf(loaded.keySet());
    this.habits = habits;
    this.random = new SplittableRandom(habits.seed());
    this.file = file;
    this.history = new HistoryFile(file);
    for (Map.Entry<String, String> each : loaded.entrySet()) {
      history.write(new InitLine(each.getKey(), each.getValue()));
    }
    this.loop = new ThreadEventLoop("flotilla-drill", died::completeExceptionally);
  }

  /**
   * How clients behave.
   *
   * @param pauseNanos the pause between two operations of a client
   * @param seed determines the operations, but not their timing
   * @param hot the prefix of the contended keys, which no other client may use
   * @param isCrowded whether all clients sometimes contend on one key without pausing
   */
  public record Habits(long pauseNanos, long seed, String hot, boolean isCrowded) {}

  /** A fault or change that is in progress. */
  public interface Fault {
    /** Records its end. */
    default void over() {
      over(StepOutcome.DONE);
    }

    /** Records its end, and how it went. */
    void over(StepOutcome outcome);
  }

  /** Lets {@code clients} run until {@link #finish}. */
  public void start(int clients) {
    onLoop(
        () -> {
          meter = new StepMeter(loop.nanoTime());
          for (int i = 0; i < clients; i++) {
            running++;
            user(i < CAS_USERS_MAX, i % 2 == 0).next();
          }
          return 0;
        });
  }

  /** Returns the cost of the current step and starts the next. */
  public StepCost step() {
    return onLoop(
        () -> {
          long now = loop.nanoTime();
          StepCost cost = meter.cost(now);
          meter = new StepMeter(now);
          return cost;
        });
  }

  /** Records the start of a fault or change in the history. */
  public Fault fault(String what) {
    return onLoop(
        () -> {
          FaultLine fault = new FaultLine(what, loop.nanoTime(), OptionalLong.empty());
          history.begin(fault);
          return outcome ->
              onLoop(
                  () -> {
                    history.end(fault, loop.nanoTime());
                    outcomes.put(fault.call(), outcome);
                    return 0;
                  });
        });
  }

  /**
   * The file with the history so far.
   *
   * @throws IOException if it could not be written completely
   */
  public Path history() throws IOException {
    Optional<IOException> refusal =
        onLoop(
            () -> {
              history.flush();
              return history.refusal();
            });
    if (refusal.isPresent()) {
      throw new IOException("the history could not be written", refusal.get());
    }
    return file;
  }

  /** Why operations ended without an acknowledgement, and how many did. */
  public SortedMap<String, Long> refusals() {
    return onLoop(() -> new TreeMap<>(refusals));
  }

  /** The outcomes of the faults and changes that have ended, by the time of their start. */
  public SortedMap<Long, StepOutcome> outcomes() {
    return onLoop(() -> new TreeMap<>(outcomes));
  }

  /** Stops clients from starting operations, and returns when that was first asked. */
  public long stop() {
    return onLoop(
        () -> {
          if (!isStopping) {
            isStopping = true;
            stoppedNanos = loop.nanoTime();
          }
          return stoppedNanos;
        });
  }

  /** Ends the load, reads every key again, and returns the cost of this step. */
  public StepCost finish() {
    stop();
    await(drained);
    return step();
  }

  /** Ends the load without the final reads, and waits for the calls that are under way. */
  public void abandon() {
    loop.execute(() -> isAbandoned = true);
    stop();
    await(drained);
  }

  /** How many keys could not be read at the end. Call after {@link #finish}. */
  public int unread() {
    return onLoop(() -> finalReads.map(FinalReads::unread).orElse(0));
  }

  /**
   * Records an export that ran from {@code begunNanos} until now as a read of every key, including
   * those missing from {@code rows}.
   */
  public void exported(SortedMap<String, String> rows, long begunNanos) {
    onLoop(
        () -> {
          long now = loop.nanoTime();
          for (String key : allKeys()) {
            Operation read = Operation.get(book.newName(), key, begunNanos);
            history.write(read.read(Optional.ofNullable(rows.get(key)), now));
          }
          return 0;
        });
  }

  /** The keys that a script's own clients may put and read too. Any thread. */
  public List<String> putKeys() {
    return RecordedClient.putKeys(habits.hot());
  }

  /** A name for such a client. Any thread but the loop. */
  public String newName() {
    return onLoop(book::newName);
  }

  /** Adds an operation of such a client to the history. Any thread. */
  public void record(Operation operation) {
    loop.execute(() -> history.write(operation));
  }

  /** Judges everything that was seen. Call after {@link #finish}. */
  public Judgement judge() throws IOException {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long end = threads.getCurrentThreadCpuTime() + CHECK_NANOS_MAX;
    return HistoryCheck.check(
        history(),
        CheckBudget.DEFAULT.withGiveUp(() -> threads.getCurrentThreadCpuTime() - end > 0));
  }

  @Override
  public void close() throws IOException {
    loop.close();
    history.close();
  }

  /** Chooses a client's next action after its operation has ended. */
  private void proceed(RecordedClient user) {
    if (finalReads.isPresent() && !isAbandoned) {
      Optional<String> key = finalReads.get().next(loop.nanoTime());
      if (key.isPresent()) {
        user.get(key.get());
        return;
      }
    } else if (!isStopping) {
      long pause = book.isCrowd() ? 0 : habits.pauseNanos();
      loop.schedule(user.retries() ? RETRY_NANOS : pause, () -> begin(user));
      return;
    }
    retire();
  }

  private void begin(RecordedClient user) {
    if (isStopping) {
      retire();
    } else {
      begun++;
      user.next();
    }
  }

  private void retire() {
    running--;
    if (running > 0) {
      return;
    }
    if (finalReads.isPresent() || isAbandoned) {
      drained.complete(null);
    } else {
      readAll();
    }
  }

  private List<String> allKeys() {
    List<String> all = new ArrayList<>(keys);
    all.addAll(RecordedClient.hotKeys(habits.hot()));
    all.addAll(growing.followers());
    return all;
  }

  private void readAll() {
    finalReads = Optional.of(new FinalReads(allKeys(), loop.nanoTime()));
    List<RecordedClient> readers = new ArrayList<>();
    for (int i = 0; i < FINAL_READERS; i++) {
      readers.add(user(false, false));
      running++;
    }
    readers.forEach(this::proceed);
  }

  private RecordedClient user(boolean isCasUser, boolean insists) {
    return new RecordedClient(client, book, random.split(), isCasUser, insists, habits.hot());
  }

  private <T> T onLoop(Supplier<T> task) {
    CompletableFuture<T> done = new CompletableFuture<>();
    loop.execute(() -> done.complete(task.get()));
    return await(done);
  }

  /** Waits without a timeout, but fails if the loop dies. */
  private <T> T await(CompletableFuture<T> answer) {
    return CompletableFuture.anyOf(answer, died).thenCompose(first -> answer).join();
  }

  /**
   * Records operations and supplies client names and keys. Used on the loop, except for reading the
   * time.
   */
  final class Book {
    long nanoTime() {
      return loop.nanoTime();
    }

    String newName() {
      names++;
      return "c" + names;
    }

    String key(int index) {
      return keys.get(index);
    }

    int keys() {
      return keys.size();
    }

    /** Whether all clients should now contend on one key. */
    boolean isCrowd() {
      return habits.isCrowded() && begun % CROWD_EVERY < CROWD_OPERATIONS;
    }

    /** The key that stands for {@code first}, which is only appended to and read. */
    String growing(String first, boolean isAppend) {
      return isAppend ? growing.grown(first) : growing.current(first);
    }

    /** Runs a task on the load's loop. */
    void onLoop(Runnable task) {
      loop.execute(task);
    }

    /** An operation has ended without an acknowledgement, for this reason. Any thread. */
    void refused(String reason) {
      loop.execute(() -> refusals.merge(reason, 1L, Long::sum));
    }

    /** The operation is over; called on the load's loop. */
    void ended(RecordedClient user, Operation operation) {
      history.write(operation);
      if (operation.status() == OpStatus.OK) {
        meter.acknowledged(operation.returned().orElseThrow() - operation.call());
      } else if (operation.status() == OpStatus.FAIL) {
        meter.failed();
      } else {
        meter.unknown();
        user.rename();
      }
      finalReads.ifPresent(reads -> reads.ended(operation, loop.nanoTime()));
      proceed(user);
    }
  }
}
