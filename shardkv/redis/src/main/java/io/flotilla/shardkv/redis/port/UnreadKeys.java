package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys that a connection has lately failed to read. A client that has seen the error may remove
 * them, and sends the same bytes as a pipeline that has paused. So a removal that no veto stops
 * runs, and the node warns of it. A needless warning breaks no program, so this assumes the worst
 * wherever it does not know a command's keys. Owned by the loop.
 */
final class UnreadKeys {
  /** Further keys count as {@link Veto#EVERY_KEY}. */
  private static final int COUNT_MAX = 64;

  private static final long KEPT_NANOS = 60_000_000_000L;

  /** A pipeline can pause for any time, so only this much of a pause counts. */
  private static final long PAUSE_NANOS_MAX = 1_000_000_000L;

  /** The fingerprint of a key, and the hash of the request that reads it. */
  record Read(long key, int request) {
    static final Read ANY = new Read(Veto.EVERY_KEY, 0);
  }

  /** A read is missing from the position of its failure to that of its repetition. */
  private record Missing(Read read, long start, long end, long sinceNanos) {
    Missing repeatedAt(long position) {
      return new Missing(read, start, Math.min(end, position), sinceNanos);
    }
  }

  private final LongSupplier clock;
  private final List<Missing> missing = new ArrayList<>();

  /** What the commands since the last MULTI would read. */
  private final List<Read> queued = new ArrayList<>();

  private long lastCommandNanos;
  private long activeNanos;

  UnreadKeys(LongSupplier clock) {
    this.clock = clock;
    this.lastCommandNanos = clock.getAsLong();
  }

  /** Notes the command that ends at a position, and returns what it would read. */
  Supplier<List<Read>> begin(Command command, Request request, boolean isQueuing, long position) {
    if (!missing.isEmpty()) {
      meet(request, position);
    }
    if (!isQueuing) {
      queued.clear();
      return () -> readsOf(command, request);
    }
    if (command.has(Command.Flag.ENDS_MULTI)) {
      List<Read> all = List.copyOf(queued);
      return () -> all;
    }
    if (queued.size() <= COUNT_MAX) {
      queued.addAll(readsOf(command, request));
    }
    return List::of;
  }

  /** Only the same request makes up for a failed one, because another may return a mere part. */
  private void meet(Request request, long position) {
    long now = clock.getAsLong();
    activeNanos += Math.min(now - lastCommandNanos, PAUSE_NANOS_MAX);
    lastCommandNanos = now;
    missing.removeIf(each -> activeNanos - each.sinceNanos > KEPT_NANOS);
    int hash = request.words().hashCode();
    missing.replaceAll(each -> each.read.request == hash ? each.repeatedAt(position) : each);
  }

  private static List<Read> readsOf(Command command, Request request) {
    List<ByteString> saved = Removals.savedKeys(command, request);
    Stream<Long> keys = saved.stream().map(Veto::fingerprint);
    if (Removals.readsAnyKey(command) || saved.size() > COUNT_MAX) {
      keys = Stream.of(Veto.EVERY_KEY);
    } else if (saved.isEmpty() && Removals.alwaysSaves(command)) {
      // Only a flush or a script can remove the keys that a scan has failed to name.
      keys = Stream.of(Veto.UNDECLARED);
    }
    return keys.map(key -> new Read(key, request.words().hashCode())).toList();
  }

  /** Takes the failure of the command that ends at a position. */
  void note(Supplier<List<Read>> reads, Reply.Failure failure, long position) {
    if (!isUnfinished(failure)) {
      return;
    }
    for (Read read : reads.get()) {
      boolean isFull = missing.size() == COUNT_MAX;
      long start = isFull ? Math.min(position, missing.remove(COUNT_MAX - 1).start) : position;
      missing.add(new Missing(isFull ? Read.ANY : read, start, Long.MAX_VALUE, activeNanos));
    }
  }

  /** All commands up to this position have their replies. */
  void forgetUpTo(long position) {
    missing.removeIf(each -> each.end <= position);
  }

  /** Whether the command that ends at a position may remove or overwrite one of the keys. */
  boolean areEndangeredBy(Command command, Request request, long position) {
    if (missing.isEmpty()) {
      return false;
    }
    List<Long> keys =
        Removals.givesLifetime(command, request)
            ? List.of(Veto.fingerprint(request.word(1)), Veto.EVERY_KEY)
            : Veto.against(command, request);
    boolean reachesAll = command.kind() == Command.Kind.ADMIN || keys.contains(Veto.UNDECLARED);
    return missing.stream()
        .filter(each -> each.start < position && position < each.end)
        .anyMatch(each -> reachesAll || keys.contains(each.read.key));
  }

  /** A script keeps its writes after an error of its own, and an unknown outcome may be a write. */
  static boolean mayHaveWritten(Reply result) {
    return !(result instanceof Reply.Failure failure)
        || failure.line().startsWith("UNKNOWN ")
        || !isUnfinished(failure);
  }

  /** The error for damage advises the removal. */
  private static boolean isUnfinished(Reply.Failure failure) {
    return failure
        .refusal()
        .map(cause -> cause != Refusal.DAMAGE)
        .orElse(Failures.isOfStore(failure) || failure.line().startsWith("EXECABORT "));
  }
}
