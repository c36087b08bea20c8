package io.flotilla.copies;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Works on a few shards or files at a time, so that network, disks and processors overlap. */
public final class Workers {
  public static final int THREADS = 4;

  private Workers() {}

  /** The work for one item. */
  public interface Job<T> {
    void run(T item) throws IOException;
  }

  /** Neighbouring shards often share a group, so this order keeps more groups busy. */
  public static <T> List<T> shuffled(Collection<T> items) {
    List<T> all = List.copyOf(items);
    return IntStream.range(0, all.size())
        .boxed()
        .sorted(Comparator.comparingInt(at -> Hashing.murmur3_32_fixed().hashInt(at).asInt()))
        .map(all::get)
        .toList();
  }

  /** After a failure, the jobs that have begun run to their end, and then the failure is thrown. */
  public static <T> void forEach(CopySeams seams, Collection<T> items, Job<T> job)
      throws IOException {
    forEach(seams, THREADS, items, job);
  }

  /** The same with so many items at a time. */
  public static <T> void forEach(CopySeams seams, int threads, Collection<T> items, Job<T> job)
      throws IOException {
    Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    seams.inParallel(Math.min(threads, items.size()), () -> work(waiting, job, failure));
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
