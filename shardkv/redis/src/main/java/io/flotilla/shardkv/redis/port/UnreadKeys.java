package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys that a connection has lately failed to read or copy. A client that has seen the error
 * may remove them, and sends the same bytes as a pipeline that has paused. So a removal that no
 * veto stops runs, and the node warns of it. A needless warning breaks no program, so this assumes
 * the worst wherever it does not know a command's keys. Owned by the loop.
 */
final class UnreadKeys {
  /** Further keys count as {@link Veto#EVERY_KEY}. */
  private static final int COUNT_MAX = 64;

  private static final int SMALL_BYTES_MAX = 1 << 10;
  private static final int WORD_BYTES = 48;
  private static final long KEPT_NANOS = 60_000_000_000L;

  /** A pipeline can pause for any time, so only this much of a pause counts. */
  private static final long PAUSE_NANOS_MAX = 1_000_000_000L;

  /** Stands for the key from which the client may have copied the value of a write. */
  private static final long SOURCE = 2;

  /** The fingerprint of a key, and the hash of the request that reads it. */
  record Read(long key, int request) {
    static final Read ANY = new Read(Veto.EVERY_KEY, 0);
  }

  /** A read is missing from the position of its failure to that of its repetition. */
  private record Missing(Read read, long start, long end, long sinceNanos) {
    Missing until(long position) {
      return new Missing(read, start, position, sinceNanos);
    }
  }

  private final LongSupplier clock;
  private final List<Missing> missing = new ArrayList<>();

  /** What the commands since the last MULTI would read. */
  private final List<Supplier<List<Read>>> queued = new ArrayList<>();

  /** Whether a command has been left unfinished since the last MULTI. */
  private boolean isSpoiled;

  private long lastCommandNanos;
  private long activeNanos;

  UnreadKeys(LongSupplier clock) {
    this.clock = clock;
    this.lastCommandNanos = clock.getAsLong();
  }

  /** Notes the command that ends at a position, and returns what it would read. */
  Supplier<List<Read>> begin(Command command, Request request, boolean isQueuing, long position) {
    if (!isQueuing) {
      queued.clear();
      isSpoiled = false;
      return meet(() -> readsOf(command, request), position);
    }
    if (command.has(Command.Flag.ENDS_MULTI)) {
      List<Supplier<List<Read>>> all = List.copyOf(queued);
      queued.clear();
      return meet(() -> all.stream().flatMap(each -> each.get().stream()).toList(), position);
    }
    if (queued.size() < COUNT_MAX && isSmall(request)) {
      queued.add(() -> readsOf(command, request));
    } else if (queued.size() <= COUNT_MAX) {
      List<Read> reads =
          queued.size() < COUNT_MAX
              ? readsOf(command, request)
              : List.of(new Read(Veto.EVERY_KEY, request.words().hashCode()));
      queued.add(() -> reads);
    }
    return List::of;
  }

  /**
   * Few transactions fail, so their requests are examined later. But no budget counts them here.
   */
  private static boolean isSmall(Request request) {
    long bytes = 0;
    for (ByteString word : request.words()) {
      bytes += WORD_BYTES + word.size();
    }
    return bytes <= SMALL_BYTES_MAX;
  }

  /** Only the same request makes up for a failed one, because another may return a mere part. */
  private Supplier<List<Read>> meet(Supplier<List<Read>> reads, long position) {
    if (missing.isEmpty()) {
      return reads;
    }
    long now = clock.getAsLong();
    activeNanos += Math.min(now - lastCommandNanos, PAUSE_NANOS_MAX);
    lastCommandNanos = now;
    missing.removeIf(each -> activeNanos - each.sinceNanos > KEPT_NANOS);
    List<Read> repeated = reads.get();
    missing.replaceAll(
        each -> each.end > position && repeated.contains(each.read) ? each.until(position) : each);
    return reads;
  }

  private static List<Read> readsOf(Command command, Request request) {
    List<ByteString> saved = Removals.savedKeys(command, request);
    Stream<Long> keys = saved.stream().map(Veto::fingerprint);
    if (Removals.readsAnyKey(command, request) || saved.size() > COUNT_MAX) {
      keys = Stream.of(Veto.EVERY_KEY);
    } else if (saved.isEmpty() && Removals.alwaysSaves(command)) {
      // Only a flush or a script can remove the keys that a scan has failed to name.
      keys = Stream.of(Veto.UNDECLARED);
    } else if (saved.isEmpty()
        && command.kind() == Command.Kind.WRITE
        && !Removals.removes(command)) {
      keys = Stream.of(SOURCE);
    }
    return keys.map(key -> new Read(key, request.words().hashCode())).toList();
  }

  /** Takes the reply to the command that ends at a position. */
  void note(Supplier<List<Read>> reads, Reply result, long position) {
    if (result instanceof Reply.Failure failure) {
      if (isUnfinished(failure) || (isSpoiled && failure.line().startsWith("EXECABORT "))) {
        isSpoiled = true;
        reads.get().forEach(read -> add(read, position));
      }
    } else if (!missing.isEmpty() && result.equals(Reply.NIL_ARRAY)) {
      // An EXEC that a WATCH has stopped has repeated nothing.
      missing.replaceAll(each -> each.end == position ? each.until(Long.MAX_VALUE) : each);
    }
  }

  private void add(Read read, long position) {
    boolean isFull = missing.size() == COUNT_MAX;
    long start = isFull ? Math.min(position, missing.remove(COUNT_MAX - 1).start) : position;
    missing.add(new Missing(isFull ? Read.ANY : read, start, Long.MAX_VALUE, activeNanos));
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
    Set<Long> keys = new TreeSet<>(Veto.against(command, request));
    if (Removals.removes(command)) {
      command.keys(request).forEach(key -> keys.add(Veto.fingerprint(key)));
      keys.addAll(List.of(SOURCE, Veto.EVERY_KEY));
    }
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
        .orElse(Failures.isOfStore(failure));
  }
}
