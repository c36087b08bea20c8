package io.flotilla.deploy.audit;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flotilla.base.Meter;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The audit log of one node. Any thread.
 *
 * <p>Anybody can cause refusals, so their rate is limited: they must not push the changes out of
 * the files. A line states how many were omitted.
 */
public final class AuditLog {
  static final int REFUSALS_PER_KIND = 60;
  static final int REFUSALS_PER_SOURCE = 10;

  private final int node;
  private final InstantSource clock;
  private final Meter meter;
  private final Predicate<Supplier<String>> file;
  private final Multiset<Kind> kinds = HashMultiset.create();
  private final Multiset<List<String>> sources = HashMultiset.create();
  private long omitted;

  /** What was refused. Each kind has its own limit. */
  public enum Kind {
    CONNECTION,
    LOGIN,
    CALL
  }

  /**
   * @param file builds and writes a line on another thread; returns false if its queue is full
   */
  public AuditLog(int node, InstantSource clock, Meter meter, Predicate<Supplier<String>> file) {
    this.node = node;
    this.clock = clock;
    this.meter = meter;
    this.file = file;
  }

  /** Records the end of a permitted action. The entry is built on the file's thread. */
  public synchronized void record(Supplier<AuditEntry> entry) {
    record(clock.instant(), entry);
  }

  /** The same, with the time at which the action began. */
  public synchronized void record(Instant time, Supplier<AuditEntry> entry) {
    if (!write(time, entry)) {
      omit();
    }
  }

  /** Records a refusal, within the limits of the current window. */
  public synchronized void refused(
      Kind kind, String from, String cause, Supplier<AuditEntry> entry) {
    List<String> source = List.of(from.substring(0, from.lastIndexOf(':') + 1), cause);
    if (kinds.count(kind) >= REFUSALS_PER_KIND || sources.count(source) >= REFUSALS_PER_SOURCE) {
      omit();
      return;
    }
    kinds.add(kind);
    sources.add(source);
    record(entry);
  }

  /** Starts the next window of the rate limit. */
  public synchronized void endWindow() {
    kinds.clear();
    sources.clear();
    long count = omitted;
    if (count > 0
        && write(clock.instant(), () -> AuditEntry.ofNode(node, "omit", "lines: " + count))) {
      omitted = 0;
    }
  }

  private boolean write(Instant time, Supplier<AuditEntry> entry) {
    return file.test(() -> entry.get().line(time, node));
  }

  private void omit() {
    omitted++;
    meter.count("flotilla_audit_omitted_total", 1);
  }
}
