package io.flotilla.shardkv.redis.port;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 * nothing left to do. A connection that many threads share may never get there. So a veto that has
 * stopped a command already closes when no input waits, and then lets the repetition of that
 * command pass.
 */
final class RefusedReads {
  /** Beyond this, the oldest vetoes cover only what had arrived at their refusal. */
  private static final int VETOES_MAX = 16_384;

  private static final String UNREAD =
      "an earlier read of the key in this pipeline was refused, so nothing is removed";
  private static final String ABORT = "EXECABORT";

  /** The errors after which libraries repeat a command. They may repeat the removal too. */
  private static final Pattern PASSING =
      Pattern.compile("(?:" + ABORT + "[^:]*: )?(TRYAGAIN|CLUSTERDOWN) ");

  /**
   * The error for the removals after a refused command. One before it may still wait for its turn.
   */
  private static final class Veto {
    final long start;
    final Reply error;

    /**
     * The scripts of a job queue share their keys, and one that is refused must not fail the
     * others.
     */
    final boolean sparesScripts;

    /** How far the input had arrived at the refusal, or when the veto closed. */
    long end;

    boolean isOpen;

    Veto(long start, Reply error, boolean sparesScripts) {
      this.start = start;
      this.error = error;
      this.sparesScripts = sparesScripts;
    }

    boolean covers(long position) {
      return start < position && (isOpen || position <= end);
    }
  }

  /** The oldest come first. A key's fingerprint stands for it, because a key can be long. */
  private final LinkedListMultimap<Long, Veto> vetoes = LinkedListMultimap.create();

  /** The open vetoes that have stopped a command, or stem from one that was stopped. */
  private final Set<Veto> closing = new LinkedHashSet<>();

  /** The last end of a veto that has stopped a command. */
  private long stoppedUpTo;

  /** The error for removals, if a command since the last MULTI was refused. */
  private Optional<Reply> sinceMulti = Optional.empty();

  private long multiPosition;
  private long arrived;
  private long taken;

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

  /** The command that was taken last is a MULTI. */
  void beginMulti() {
    multiPosition = taken;
    sinceMulti = Optional.empty();
  }

  /** Takes the failure of the command that ends at a position, and the keys that it would read. */
  void note(
      Supplier<List<ByteString>> keys, boolean isScript, Reply.Failure failure, long position) {
    Optional<Reply> error =
        errorAfter(failure).or(() -> sinceMulti.filter(any -> failure.line().startsWith(ABORT)));
    if (error.isPresent()) {
      sinceMulti = position > multiPosition ? error : sinceMulti;
      // Commands that stop each other in turn must not prolong a veto for ever.
      boolean wasStopped = failure.line().endsWith(UNREAD);
      for (ByteString key : keys.get()) {
        List<Veto> ofKey = vetoes.get(fingerprint(key));
        Optional<Veto> earlier =
            ofKey.stream()
                .filter(old -> old.covers(position) && old.sparesScripts == isScript)
                .findFirst();
        if (wasStopped && earlier.isPresent()) {
          continue;
        }
        earlier.ifPresent(ofKey::remove);
        earlier.ifPresent(closing::remove);
        Veto veto = new Veto(earlier.map(old -> old.start).orElse(position), error.get(), isScript);
        veto.end = wasStopped ? stoppedUpTo : arrived;
        veto.isOpen = !wasStopped || !closing.isEmpty();
        if (wasStopped && veto.isOpen) {
          closing.add(veto);
        }
        ofKey.add(veto);
      }
    }
  }

  private static long fingerprint(ByteString key) {
    return Hashing.farmHashFingerprint64().hashBytes(key.toByteArray()).asLong();
  }

  /** Damage is no limit, and its error advises the removal. */
  private static Optional<Reply> errorAfter(Reply.Failure failure) {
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
            : Removals.endangeredKeys(command, request).stream()
                .flatMap(key -> vetoes.get(fingerprint(key)).stream());
    List<Veto> stopping =
        concerned
            .filter(veto -> veto.covers(position))
            .filter(veto -> !(veto.sparesScripts && command.has(Command.Flag.SCRIPT)))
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
    if (vetoes.isEmpty()) {
      return;
    }
    for (Veto veto : closing) {
      veto.isOpen = false;
      veto.end = arrived;
      stoppedUpTo = arrived;
    }
    closing.clear();
    if (isIdle) {
      vetoes.clear();
    }
  }

  /** All commands up to this position have their replies. */
  void forgetUpTo(long position) {
    while (!vetoes.isEmpty()
        && vetoes.values().get(0).end <= position
        && (!vetoes.values().get(0).isOpen || vetoes.size() > VETOES_MAX)) {
      closing.remove(vetoes.values().remove(0));
    }
  }
}
