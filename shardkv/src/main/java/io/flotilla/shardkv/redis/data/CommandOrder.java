package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeyOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Starts the commands of one connection so that those with a key in common take effect in the order
 * in which they were sent. Others run concurrently. Owned by the loop.
 */
final class CommandOrder {
  /** What a command must wait for. */
  enum Mode {
    /** It joins the queue of its only key, which keeps the order from then on. */
    QUEUED,
    /** It starts when the earlier commands on its keys have ended. */
    AFTER_ITS_KEYS,
    /** It starts when all earlier commands have ended, and all later ones wait for its end. */
    ALONE
  }

  /** The work of a command. */
  interface Task {
    /** Calls {@code over} once. A {@link Mode#QUEUED} task does so only after it has returned. */
    void start(Runnable over);
  }

  private static final class Entry {
    final Mode mode;
    final List<ByteString> keys;
    final Task task;
    final List<Entry> followers = new ArrayList<>(0);
    int blockers;

    Entry(Mode mode, List<ByteString> keys, Task task) {
      this.mode = mode;
      this.keys = keys;
      this.task = task;
    }
  }

  private final EventLoop loop;
  private final ArrayDeque<Entry> held = new ArrayDeque<>(1);
  private final Map<ByteString, Entry> lastOfKey = new TreeMap<>(KeyOrder.UNSIGNED);
  private int admitted;
  private boolean isOneAlone;

  CommandOrder(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * @param keys without repetitions
   */
  void add(Mode mode, List<ByteString> keys, Task task) {
    held.add(new Entry(mode, keys, task));
    admit();
  }

  /** Whether no earlier command can still use the key. */
  boolean isIdle(ByteString key) {
    return held.isEmpty() && !lastOfKey.containsKey(key);
  }

  private void admit() {
    while (!held.isEmpty()
        && (admitted == 0 || !(isOneAlone || held.element().mode == Mode.ALONE))) {
      Entry entry = held.remove();
      admitted++;
      isOneAlone = entry.mode == Mode.ALONE;
      for (ByteString key : entry.keys) {
        Entry earlier = lastOfKey.put(key, entry);
        // SAFETY redis-keys-keep-their-order: the store lets a later call overtake an earlier one
        if (earlier != null && !(shareQueue(earlier, entry) && earlier.blockers == 0)) {
          earlier.followers.add(entry);
          entry.blockers++;
        }
      }
      if (entry.blockers == 0) {
        start(entry);
      }
    }
  }

  private static boolean shareQueue(Entry earlier, Entry later) {
    return earlier.mode == Mode.QUEUED && later.mode == Mode.QUEUED;
  }

  private void start(Entry first) {
    if (first.mode != Mode.QUEUED) {
      loop.execute(() -> first.task.start(() -> end(first)));
      return;
    }
    Entry next = first;
    while (true) {
      Entry entry = next;
      entry.task.start(() -> end(entry));
      if (entry.followers.isEmpty() || !shareQueue(entry, entry.followers.get(0))) {
        return;
      }
      next = entry.followers.remove(0);
      next.blockers--;
    }
  }

  private void end(Entry entry) {
    entry.keys.forEach(key -> lastOfKey.remove(key, entry));
    for (Entry follower : entry.followers) {
      if (--follower.blockers == 0) {
        start(follower);
      }
    }
    admitted--;
    admit();
  }
}
