package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Executes the jobs of one key in the order of their arrival, whatever their connections. Those
 * that have gathered during a commit share the next one, so they never conflict with each other.
 * Owned by the loop.
 */
final class KeyQueues {
  private static final int COMMIT_JOBS_MAX = 1_024;

  private final Store store;

  /** The limits of the connections bound these. */
  private final Map<ByteString, KeyQueue> queues = new TreeMap<>(KeyOrder.UNSIGNED);

  KeyQueues(Store store) {
    this.store = store;
  }

  /**
   * Executes a job. One that cannot share a commit starts at once, and may conflict with others.
   */
  void add(Job job) {
    if (job.keys().size() == 1 && job.absent().isEmpty()) {
      queues.computeIfAbsent(job.keys().get(0), KeyQueue::new).add(job);
    } else {
      new Commit(store, List.of(job), (rest, areRefused) -> {}).start();
    }
  }

  private final class KeyQueue implements CommitListener {
    private final ByteString key;
    private final ArrayDeque<Job> waiting = new ArrayDeque<>(1);

    /**
     * The jobs that wait behind a job of their connection that is set aside, while others go on.
     */
    private final Map<CommandOrder, ArrayDeque<Job>> behindSlow = new LinkedHashMap<>();

    private int running;
    private boolean isScheduled;

    /** Whether all running and waiting jobs {@linkplain Job#mayOverlap may overlap}. */
    private boolean mayOverlap;

    /** How many of the first jobs must be tried one by one. */
    private int loners;

    KeyQueue(ByteString key) {
      this.key = key;
    }

    void add(Job job) {
      behindSlow.getOrDefault(job.connection(), waiting).add(job);
      schedule();
    }

    /** The delay lets the commands that were received together commit together. */
    private void schedule() {
      if (!isScheduled) {
        isScheduled = true;
        store.loop().execute(this::next);
      }
    }

    private void next() {
      isScheduled = false;
      while (!waiting.isEmpty() && store.isTooLateFor(waiting.element().deadlineNanos())) {
        take()
            .fail(
                new FlotillaException(
                    FlotillaException.Code.BUSY,
                    "earlier commands on the key have taken too long"));
      }
      mayOverlap = (running == 0 || mayOverlap) && waiting.stream().allMatch(Job::mayOverlap);
      // SAFETY redis-commits-of-a-key-take-turns: a later commit could overtake an earlier one
      if (running > 0 && !mayOverlap) {
        return;
      }
      if (!waiting.isEmpty()) {
        start(loners > 0 ? 1 : Math.min(waiting.size(), COMMIT_JOBS_MAX));
      } else if (running == 0 && behindSlow.isEmpty()) {
        queues.remove(key, this);
      }
    }

    private void start(int count) {
      running++;
      new Commit(store, take(count), this).start();
    }

    @Override
    public List<Job> takeLater(int count) {
      return mayOverlap || running > 1 || loners > 0
          ? List.of()
          : take(Math.min(waiting.size(), COMMIT_JOBS_MAX - count));
    }

    private List<Job> take(int count) {
      List<Job> jobs = new ArrayList<>(count);
      while (jobs.size() < count) {
        jobs.add(take());
      }
      return jobs;
    }

    private Job take() {
      loners = Math.max(0, loners - 1);
      return waiting.remove();
    }

    @Override
    public LongConsumer setAside(Job slow, List<Job> rest) {
      ended(rest, false);
      ArrayDeque<Job> own = new ArrayDeque<>();
      behindSlow.put(slow.connection(), own);
      // SAFETY redis-slow-scripts-keep-their-place: its connection's next ones would pass it
      waiting.removeIf(job -> job.connection().equals(slow.connection()) && own.add(job));
      return deadlineNanos -> {
        behindSlow.remove(slow.connection());
        own.descendingIterator()
            .forEachRemaining(job -> waiting.addFirst(job.extendedTo(deadlineNanos)));
        schedule();
      };
    }

    @Override
    public void ended(List<Job> rest, boolean areRefused) {
      for (int i = rest.size() - 1; i >= 0; i--) {
        waiting.addFirst(rest.get(i));
      }
      if (areRefused) {
        loners = rest.size();
      }
      running--;
      schedule();
    }
  }
}
