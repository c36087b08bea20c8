package io.flotilla.shardkv.redis.scheduling;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.shardkv.redis.commit.Commit;
import io.flotilla.shardkv.redis.commit.CommitListener;
import io.flotilla.shardkv.redis.commit.Job;
import io.flotilla.shardkv.redis.forward.Hosts;
import io.flotilla.shardkv.redis.forward.InboundBatch;
import io.flotilla.shardkv.redis.store.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Executes the jobs of one key in the order of their arrival, whatever their connections. Those
 * that have gathered during a commit share the next one, so they never conflict with each other.
 *
 * <p>After a conflict, the jobs on {@linkplain Contention contended} keys share the queue of their
 * anchor's slot, even if they have several keys. That queue sends them to the node that leads the
 * slot, where they join its own. Owned by the loop.
 */
public final class KeyQueues {
  /** A key counts once for each job that has it. */
  private static final int COMMIT_KEYS_MAX = 1_024;

  /** A job with more keys in several slots would hold up its queue for too long. */
  static final int SPREAD_KEYS_MAX = 32;

  private final Store store;

  /** The limits of the connections bound these. */
  private final Map<ByteString, KeyQueue> queues = new TreeMap<>(KeyOrder.UNSIGNED);

  private final Map<Integer, KeyQueue> ofSlots = new TreeMap<>();
  private final Contention contention;
  private Optional<Hosts> hosts = Optional.empty();

  public KeyQueues(Store store) {
    this.store = store;
    this.contention = new Contention(store);
  }

  public void forwardTo(Hosts others) {
    hosts = Optional.of(others);
  }

  /**
   * Executes a job. One that cannot share a commit starts at once, and may conflict with others.
   */
  public void add(Job job) {
    List<ByteString> keys = job.keys();
    if (job.inbound().isPresent()) {
      ByteString anchor = job.inbound().get().anchor();
      int slot = KeySlot.slot(anchor);
      contention.note(keys.stream().filter(key -> KeySlot.slot(key) == slot).toList());
      contention.join(job);
      queueOfSlot(anchor).add(job);
    } else if (keys.size() == 1 && job.absent().isEmpty()) {
      if (job.isAttempt()) {
        contention.join(job);
      }
      queues.computeIfAbsent(keys.get(0), this::newQueue).add(job);
    } else if (job.absent().isEmpty() && contention.noteStructure(job)) {
      ByteString anchor = contention.join(job).orElse(keys.get(0));
      findLeader(anchor);
      queueOfSlot(anchor).add(job);
    } else if ((job.isAttempt() || contention.covers(keys)) && mayShare(job)) {
      queueOfSlot(contention.join(job).orElse(keys.get(0))).add(job);
    } else {
      new Commit(store, List.of(job), new Unqueued()).start();
    }
  }

  /** The prefix of a structure may belong to a group that this node has no other reason to call. */
  private void findLeader(ByteString anchor) {
    if (!ofSlots.containsKey(KeySlot.slot(anchor))
        && store.client().callerIds().leaderOf(anchor).isEmpty()) {
      var unused = store.client().exists(anchor);
    }
  }

  /** A job that needs a group without a leader would stall the jobs on other groups' keys. */
  private boolean mayShare(Job job) {
    List<ByteString> keys = job.keys();
    if (job.absent().isPresent()) {
      return false;
    }
    return keys.stream().mapToInt(KeySlot::slot).distinct().count() == 1
        || ((job.isAttempt() || !job.isRead())
            && keys.size() <= SPREAD_KEYS_MAX
            && keys.stream().allMatch(key -> store.client().callerIds().leaderOf(key).isPresent()));
  }

  private KeyQueue newQueue(ByteString key) {
    KeyQueue queue =
        contention.anchorOf(key).map(this::queueOfSlot).orElseGet(() -> new KeyQueue(key, false));
    queue.keys.add(key);
    return queue;
  }

  private KeyQueue queueOfSlot(ByteString key) {
    return ofSlots.computeIfAbsent(KeySlot.slot(key), slot -> new KeyQueue(key, true));
  }

  private class Unqueued implements CommitListener {
    @Override
    public void ended(List<Job> rest, boolean areRefused) {}

    @Override
    public void conflicted(List<ByteString> keys) {
      contention.note(keys);
    }
  }

  private final class KeyQueue extends Unqueued {
    /** Its only key, or any key of its slot. */
    private final ByteString key;

    private final boolean isOfSlot;

    /** From then on, a slot's queue ends if a key has become calm, so that none pile up. */
    private final long untilNanos = store.loop().nanoTime() + Contention.NANOS;

    /** The keys under which {@link #queues} has it. */
    private final List<ByteString> keys = new ArrayList<>(1);

    private final ArrayDeque<Job> waiting = new ArrayDeque<>(1);

    /** The jobs that wait behind a job of their connection that is set aside or at another node. */
    private final Map<Object, ArrayDeque<Job>> behindSlow = new LinkedHashMap<>();

    private int running;
    private boolean isScheduled;

    /** Whether all running and waiting jobs {@linkplain Job#mayOverlap may overlap}. */
    private boolean mayOverlap;

    /** How many of the first jobs must be tried one by one. */
    private int loners;

    KeyQueue(ByteString key, boolean isOfSlot) {
      this.key = key;
      this.isOfSlot = isOfSlot;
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
      mayOverlap =
          !isOfSlot && (running == 0 || mayOverlap) && waiting.stream().allMatch(Job::mayOverlap);
      // SAFETY redis-commits-of-a-key-take-turns: a later commit could overtake an earlier one
      if (running > 0 && !mayOverlap) {
        return;
      }
      if (running == 0 && behindSlow.isEmpty() && (waiting.isEmpty() || isOutdated())) {
        dissolve();
        return;
      }
      if (isOfSlot) {
        waiting.removeIf(job -> job.inbound().filter(InboundBatch::isOver).isPresent());
        hosts
            .filter(any -> !waiting.isEmpty() && !isOutdated())
            .flatMap(all -> all.of(key))
            .ifPresent(this::forward);
        loners = Math.min(loners, waiting.size());
      }
      if (!waiting.isEmpty()) {
        start(loners > 0 ? 1 : Math.max(1, countWithin(COMMIT_KEYS_MAX)));
      } else if (running == 0 && behindSlow.isEmpty()) {
        dissolve();
      }
    }

    private boolean isOutdated() {
      return isOfSlot
          ? (store.loop().nanoTime() - untilNanos >= 0 && hasCalmKey()) || hasLostItsKeys()
          : contention.covers(keys);
    }

    private boolean hasCalmKey() {
      return keys.stream().anyMatch(each -> !contention.covers(List.of(each)));
    }

    private boolean hasLostItsKeys() {
      return !keys.isEmpty()
          && contention
              .anchorOf(keys.get(0))
              .filter(anchor -> KeySlot.slot(anchor) != KeySlot.slot(key))
              .isPresent();
    }

    /** Has the waiting jobs find their queues anew, in their order. */
    private void dissolve() {
      keys.forEach(each -> queues.remove(each, this));
      if (isOfSlot) {
        ofSlots.remove(KeySlot.slot(key), this);
      }
      while (!waiting.isEmpty()) {
        KeyQueues.this.add(waiting.remove());
      }
    }

    /** Connections do not wait for each other here, so that the host has all their jobs at once. */
    private void forward(Hosts.Host host) {
      Map<Object, List<Job>> batches = new LinkedHashMap<>();
      waiting.forEach(
          job -> batches.computeIfAbsent(job.connection(), any -> new ArrayList<>(1)).add(job));
      batches.forEach(
          (connection, jobs) -> {
            if (contention.covers(jobs.get(0).keys())
                && OutboundJobs.send(store, host, key, jobs, rest -> cameBack(connection, rest))) {
              behindSlow.put(connection, new ArrayDeque<>(1));
            }
          });
      waiting.removeIf(job -> behindSlow.containsKey(job.connection()));
    }

    private void cameBack(Object connection, List<Job> rest) {
      Objects.requireNonNull(behindSlow.remove(connection))
          .descendingIterator()
          .forEachRemaining(waiting::addFirst);
      // They would come back again, so they need a new conflict to leave.
      rest.forEach(job -> contention.forget(job.keys()));
      putBack(rest);
    }

    /** How many of the first jobs have at most so many keys together. */
    private int countWithin(int keysMax) {
      int count = 0;
      int left = keysMax;
      for (Job job : waiting) {
        left -= job.keys().size();
        if (left < 0) {
          break;
        }
        count++;
      }
      return count;
    }

    private void start(int count) {
      running++;
      new Commit(store, take(count), this).start();
    }

    @Override
    public boolean isOfSlot() {
      return isOfSlot;
    }

    @Override
    public List<Job> takeLater(int count) {
      return mayOverlap || running > 1 || loners > 0
          ? List.of()
          : take(countWithin(COMMIT_KEYS_MAX - count));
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
      if (areRefused) {
        loners = rest.size();
      }
      running--;
      putBack(rest);
    }

    private void putBack(List<Job> jobs) {
      for (int i = jobs.size() - 1; i >= 0; i--) {
        waiting.addFirst(jobs.get(i));
      }
      schedule();
    }
  }
}
