package io.flotilla.shardkv.redis.port;

import com.google.common.collect.LinkedListMultimap;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.script.Programs;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps a pipeline from removing or overwriting what it has failed to read because of a limit that
 * Redis lacks, or a passing outage. Positions count the bytes of the connection's input. Owned by
 * the loop.
 *
 * <p>A removal that had arrived before the refusal cannot have been sent in knowledge of it. A
 * later one may be the rest of a long pipeline, so a veto stays open until the connection has
 * nothing left to do, and may then join the {@link PausedVetoes}. A connection that many threads
 * share may never get there. So a veto that has stopped a command already closes when no input
 * waits, and then lets the repetition of that command pass.
 */
final class RefusedReads {
  private static final String UNREAD =
      "an earlier read or script in this pipeline has failed, so nothing is removed";
  private static final String ABORT = "EXECABORT";

  /** The errors after which libraries repeat a command. They may repeat the removal too. */
  private static final Pattern PASSING =
      Pattern.compile("(?:" + ABORT + "[^:]*: )?(TRYAGAIN|CLUSTERDOWN) ");

  /** The errors for a value that is too large to be written. */
  private static final Pattern LARGE_VALUE =
      Pattern.compile("an element of a collection has at most|string exceeds maximum");

  /**
   * What a command would read.
   *
   * @param readers by the fingerprints of their keys
   * @param isPlain whether it is neither a script nor an EXEC
   */
  record Reads(Supplier<Map<Long, String>> readers, boolean isPlain) {
    static final Reads NONE = new Reads(Collections::emptyMap, false);
    static final Reads ANY =
        new Reads(() -> Collections.singletonMap(Veto.EVERY_KEY, Veto.SEVERAL), false);
  }

  private final PausedVetoes paused;

  /** By the fingerprints of their keys. The oldest come first. */
  private final LinkedListMultimap<Long, Veto> vetoes = LinkedListMultimap.create();

  /** The open vetoes that have stopped a command, or stem from one that was stopped. */
  private final Set<Veto> closing = new LinkedHashSet<>();

  /** The last end of a veto that has stopped a command. */
  private long stoppedUpTo;

  /** The error for removals, if a command since the last MULTI was refused. */
  private Optional<Reply.Failure> sinceMulti = Optional.empty();

  private long multiPosition;
  private long arrived;
  private long taken;
  private long commandsSinceIdle;

  /** Whether a queued removal may still meet its veto. */
  private boolean awaitsExec;

  /** What the commands since the last MULTI would read. */
  private Map<Long, String> queued = new TreeMap<>();

  RefusedReads(LongSupplier clock) {
    this.paused = new PausedVetoes(clock);
  }

  void countArrived(int bytes) {
    arrived += bytes;
  }

  void countTaken(int bytes) {
    taken += bytes;
  }

  /** The end of the command that was taken last. */
  long position() {
    return taken;
  }

  /** Notes the command that was taken last. */
  Reads begin(Command command, Request request, boolean isQueuing) {
    commandsSinceIdle++;
    awaitsExec = isQueuing && command.kind() != Command.Kind.CONNECTION;
    paused.meet(command, request, vetoes::put);
    if (!isQueuing) {
      queued.clear();
      if (command.name().equals("multi")) {
        multiPosition = taken;
        sinceMulti = Optional.empty();
      }
    } else if (command.has(Command.Flag.ENDS_MULTI)) {
      Map<Long, String> all = queued;
      queued = new TreeMap<>();
      return new Reads(() -> all, /* isPlain= */ false);
    } else {
      addReads(command, request, queued);
      return Reads.NONE;
    }
    return new Reads(
        () -> addReads(command, request, new TreeMap<>()), !command.has(Command.Flag.SCRIPT));
  }

  private static Map<Long, String> addReads(
      Command command, Request request, Map<Long, String> to) {
    String reader = Removals.reader(command, request);
    if (command.has(Command.Flag.SCRIPT)) {
      to.merge(Veto.UNDECLARED, reader, Veto::merge);
    }
    for (ByteString key : Removals.savedKeys(command, request)) {
      if (to.size() < Veto.COUNT_MAX) {
        to.merge(Veto.fingerprint(key), reader, Veto::merge);
      } else {
        to.put(Veto.EVERY_KEY, Veto.SEVERAL);
      }
    }
    return to;
  }

  /** Takes the failure of the command that ends at a position. */
  void note(Reads reads, Reply.Failure failure, long position) {
    Optional<Reply.Failure> error =
        errorAfter(failure).or(() -> sinceMulti.filter(any -> failure.line().startsWith(ABORT)));
    if (error.isPresent()) {
      sinceMulti = position > multiPosition ? error : sinceMulti;
      boolean wasStopped = failure.line().contains(UNREAD);
      boolean isLimit = error.get().refusal().isPresent();
      // After an outage, a script or an EXEC, programs often go on with a write of the same key.
      boolean lasts = reads.isPlain() && isLimit;
      Map<Long, String> readers = new TreeMap<>(reads.readers().get());
      // A script that has failed to read may delete the data when it gets other arguments.
      if (!reads.isPlain() && !LARGE_VALUE.matcher(failure.line()).find()) {
        readers.replaceAll((key, reader) -> Veto.SEVERAL);
      }
      Optional<String> ofAll = readers.values().stream().reduce(Veto::merge);
      boolean hasScript = readers.remove(Veto.UNDECLARED) != null;
      readers.forEach(
          (key, reader) -> add(key, new Veto(position, error.get(), reader, lasts), wasStopped));
      // A program may ignore a missing command on every run, and its scripts must still work.
      boolean isMissing = reads.isPlain() && failure.refusal().equals(Optional.of(Refusal.MISSING));
      // A script may use any key. But the outage of one group must not fail the writes to all.
      if (isLimit && !isMissing && ofAll.isPresent()) {
        Veto wide = new Veto(position, error.get(), ofAll.get(), /* outlastsPause= */ false);
        add(hasScript ? Veto.EVERY_KEY : Veto.UNDECLARED, wide, wasStopped);
      }
    }
  }

  private void add(long key, Veto fresh, boolean wasStopped) {
    Veto veto = fresh;
    Optional<Veto> earlier =
        vetoes.get(key).stream().filter(old -> old.covers(fresh.start)).findFirst();
    if (earlier.isPresent()) {
      Veto old = earlier.get();
      old.reader = Veto.merge(old.reader, fresh.reader);
      // Commands that stop each other in turn must not prolong a veto for ever.
      if (wasStopped) {
        return;
      }
      vetoes.remove(key, old);
      closing.remove(old);
      veto = new Veto(old.start, fresh.error, old.reader, old.outlastsPause || fresh.outlastsPause);
    }
    veto.end = wasStopped ? stoppedUpTo : arrived;
    veto.isOpen = !wasStopped || !closing.isEmpty();
    if (wasStopped && veto.isOpen) {
      closing.add(veto);
    }
    vetoes.put(key, veto);
  }

  /** Damage is no limit, and its error advises the removal. */
  private static Optional<Reply.Failure> errorAfter(Reply.Failure failure) {
    // SAFETY redis-unknown-copies-are-guarded: the source would go, although no copy may exist
    if (failure.line().startsWith("UNKNOWN ")) {
      return Optional.of(new Reply.Failure("TRYAGAIN " + UNREAD));
    }
    Matcher passing = PASSING.matcher(failure.line());
    return passing.lookingAt()
        ? Optional.of(new Reply.Failure(passing.group(1) + " " + UNREAD))
        : failure
            .refusal()
            .filter(cause -> cause != Refusal.DAMAGE)
            .map(cause -> Refusal.OTHER.error(UNREAD));
  }

  /** The error for the command that ends at a position, if it must not run. */
  Optional<Reply> vetoOn(Command command, Request request, long position) {
    if (vetoes.isEmpty()) {
      return Optional.empty();
    }
    Stream<Veto> concerned =
        command.kind() == Command.Kind.ADMIN
            ? vetoes.values().stream()
            : Veto.against(command, request).stream().flatMap(key -> vetoes.get(key).stream());
    // One job that is too large must not fail the other calls of the script that adds it.
    Optional<String> script =
        command.has(Command.Flag.SCRIPT)
            ? Optional.of(Programs.sha(request.word(1)))
            : Optional.empty();
    List<Veto> stopping =
        concerned
            .filter(veto -> veto.covers(position))
            .filter(veto -> !script.equals(Optional.of(veto.reader)))
            .toList();
    for (Veto veto : stopping) {
      if (veto.isOpen) {
        closing.add(veto);
      }
      stoppedUpTo = Math.max(stoppedUpTo, veto.end);
    }
    return stopping.stream().findFirst().map(veto -> veto.error);
  }

  /**
   * No input waits, and no command has arrived in part.
   *
   * @param isIdle whether all replies have been sent too
   */
  void caughtUp(boolean isIdle) {
    // A client that waits for each reply has seen the refusal.
    boolean isPipeline = commandsSinceIdle > 1;
    commandsSinceIdle = isIdle ? 0 : commandsSinceIdle;
    if (vetoes.isEmpty()) {
      return;
    }
    for (Veto veto : closing) {
      veto.isOpen = false;
      veto.end = arrived;
      stoppedUpTo = arrived;
    }
    closing.clear();
    if (isIdle && !awaitsExec) {
      for (Map.Entry<Long, Veto> each : vetoes.entries()) {
        // SAFETY redis-vetoes-outlast-a-pause: the rest of the pipeline would remove the key unread
        if (isPipeline && each.getValue().isOpen && each.getValue().outlastsPause) {
          paused.add(each.getKey(), each.getValue());
        }
      }
      vetoes.clear();
    }
  }

  /** All commands up to this position have their replies. */
  void forgetUpTo(long position) {
    while (!vetoes.isEmpty()
        && vetoes.values().get(0).end <= position
        && (!vetoes.values().get(0).isOpen || vetoes.size() > Veto.COUNT_MAX)) {
      Veto oldest = vetoes.values().remove(0);
      closing.remove(oldest);
      if (oldest.isOpen && vetoes.get(Veto.EVERY_KEY).stream().noneMatch(veto -> veto.isOpen)) {
        vetoes.put(
            Veto.EVERY_KEY,
            new Veto(oldest.start, oldest.error, Veto.SEVERAL, oldest.outlastsPause));
      }
    }
  }
}
