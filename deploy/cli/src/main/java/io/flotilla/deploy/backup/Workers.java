package io.flotilla.deploy.backup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/** Works on a few shards or files at a time, so that network, disks and processors overlap. */
final class Workers {
  private static final int THREADS = 4;

  private Workers() {}

  /** The work for one item. */
  interface Job<T> {
    void run(T item) throws IOException;
  }

  /** Neighbouring shards often share a group, so this order keeps more groups busy. */
  static <T> List<T> shuffled(Collection<T> items) {
    List<T> order = new ArrayList<>(items);
    Collections.shuffle(order, new Random(0));
    return order;
  }

  /** After a failure, the jobs that have begun run to their end, and then the failure is thrown. */
  static <T> void forEach(Collection<T> items, Job<T> job) throws IOException {
    Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(THREADS, items.size()); i++) {
      threads.add(new Thread(() -> work(waiting, job, failure), "flotilla-backup-" + i));
      threads.get(i).start();
    }
    threads.forEach(Uninterruptibles::joinUninterruptibly);
    Throwable first = failure.get();
    if (first != null) {
      Throwables.throwIfInstanceOf(first, IOException.class);
      Throwables.throwIfUnchecked(first);
    }
  }

  private static <T> void work(Queue<T> waiting, Job<T> job, AtomicReference<Throwable> failure) {
    try {
      for (T item = waiting.poll(); item != null; item = waiting.poll()) {
        job.run(item);
      }
    } catch (IOException | RuntimeException | Error thrown) {
      waiting.clear();
      failure.compareAndSet(null, thrown);
    }
  }
}
