package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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

  /** Executes a job. One without exactly one key starts at once, and may conflict with others. */
  void add(Job job) {
    if (job.keys().size() == 1) {
      queues.computeIfAbsent(job.keys().get(0), this::open).waiting.add(job);
    } else {
      new Commit(store, List.of(job), (rest, areRefused) -> {}).start();
    }
  }

  private KeyQueue open(ByteString key) {
    KeyQueue queue = new KeyQueue(key);
    // The commands that were received together then commit together.
    store.loop().execute(queue::next);
    return queue;
  }

  private final class KeyQueue {
    private final ByteString key;
    private final ArrayDeque<Job> waiting = new ArrayDeque<>(1);

    /** How many of the first jobs must be tried one by one. */
    private int loners;

    KeyQueue(ByteString key) {
      this.key = key;
    }

    void next() {
      while (!waiting.isEmpty() && store.hasPassed(waiting.element().deadlineNanos())) {
        take()
            .fail(
                new FlotillaException(
                    FlotillaException.Code.BUSY,
                    "earlier commands on the key have taken too long"));
      }
      if (waiting.isEmpty()) {
        queues.remove(key);
        return;
      }
      int count = loners > 0 ? 1 : Math.min(waiting.size(), COMMIT_JOBS_MAX);
      List<Job> jobs = new ArrayList<>(count);
      while (jobs.size() < count) {
        jobs.add(take());
      }
      new Commit(store, jobs, this::ended).start();
    }

    private Job take() {
      loners = Math.max(0, loners - 1);
      return waiting.remove();
    }

    private void ended(List<Job> rest, boolean areRefused) {
      for (int i = rest.size() - 1; i >= 0; i--) {
        waiting.addFirst(rest.get(i));
      }
      if (areRefused) {
        loners = rest.size();
      }
      store.loop().execute(this::next);
    }
  }
}
