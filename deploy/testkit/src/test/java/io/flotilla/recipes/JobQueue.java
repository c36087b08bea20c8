package io.flotilla.recipes;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** A queue whose jobs are due again when a worker's claim runs out. Each job runs at least once. */
final class JobQueue {
  /** A job is a tuple of the time at which it is due, and its payload. */
  private static final Index<Tuple> BY_DUE = Index.of("due", job -> Tuple.of(job.number(0)));

  private final BlockingStore<String, Long> counters;
  private final Table<Tuple, Tuple> jobs;
  private final InstantSource clock;

  record Claim(Tuple id, String payload, long version) {}

  /** The tag keeps the queue in one shard, so that a query asks only one group. */
  JobQueue(KeyValueStore store, String name, InstantSource clock) {
    this.counters = store.blocking().typed("{" + name + "}/", Codec.TEXT, Codec.LONG);
    this.jobs = counters.table("jobs/", Codec.TUPLE, Codec.TUPLE, List.of(BY_DUE));
    this.clock = clock;
  }

  void add(String payload, Instant due) {
    jobs.put(Tuple.of(counters.increment("last", 1)), Tuple.of(due.toEpochMilli(), payload));
  }

  /** Claims the job that has been due for the longest time. */
  Optional<Claim> claim(Duration ttl) {
    long now = clock.millis();
    Range due = BY_DUE.bounds().to(Tuple.of(now + 1)).range().pageSize(16);
    for (Iterator<Row<Tuple, Tuple>> rows = jobs.find(BY_DUE, due).iterator(); rows.hasNext(); ) {
      Row<Tuple, Tuple> job = rows.next();
      String payload = job.value().text(1);
      Tuple later = Tuple.of(now + ttl.toMillis(), payload);
      PutResult claim = jobs.put(job.key(), later, PutOptions.forever().ifVersion(job.version()));
      if (claim.stored()) {
        return Optional.of(new Claim(job.key(), payload, claim.version()));
      }
    }
    return Optional.empty();
  }

  /** Removes the job. False means that another worker has claimed it since. */
  boolean finish(Claim claim) {
    return jobs.deleteIfVersion(claim.id(), claim.version());
  }
}
