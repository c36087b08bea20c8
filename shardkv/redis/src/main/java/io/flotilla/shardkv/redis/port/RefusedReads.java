package io.flotilla.shardkv.redis.port;

import com.google.common.collect.LinkedListMultimap;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps a pipeline from removing what it has failed to read because of a limit that Redis lacks, or
 * a passing outage. A removal that had arrived before the refusal cannot have been sent in
 * knowledge of it. Positions count the bytes of the connection's input. Owned by the loop.
 */
final class RefusedReads {
  private static final List<String> REMOVALS =
      List.of(
          "del",
          "unlink",
          "ltrim",
          "xtrim",
          "zremrangebyrank",
          "zremrangebyscore",
          "zremrangebylex");

  private static final String UNREAD =
      "an earlier read of the key in this pipeline was refused, so nothing is removed";
  private static final String ABORT = "EXECABORT";

  /** The errors after which libraries repeat a command. They may repeat the removal too. */
  private static final Pattern PASSING =
      Pattern.compile("(?:" + ABORT + "[^:]*: )?(TRYAGAIN|CLUSTERDOWN) ");

  /**
   * The error for the removals after a refused command. One before it may still wait for its turn.
   *
   * @param end how far the input had arrived at the refusal
   */
  private record Veto(long start, long end, Reply error) {
    boolean covers(long position) {
      return start < position && position <= end;
    }
  }

  /** By key, in ascending order of their ends. */
  private final LinkedListMultimap<ByteString, Veto> vetoes = LinkedListMultimap.create();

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

  /** Whether a program may believe after the command that it has another copy of the keys. */
  static boolean readsOrCopies(Command command) {
    return command.kind() == Command.Kind.READ
        || command.has(Command.Flag.STORES)
        || command.has(Command.Flag.SCRIPT)
        || command.name().equals("copy");
  }

  /** Takes the failure of the command that ends at a position, and the keys that it would read. */
  void note(Supplier<List<ByteString>> keys, Reply.Failure failure, long position) {
    Optional<Reply> error =
        errorAfter(failure).or(() -> sinceMulti.filter(any -> failure.line().startsWith(ABORT)));
    if (error.isPresent()) {
      sinceMulti = position > multiPosition ? error : sinceMulti;
      for (ByteString key : keys.get()) {
        Optional<Veto> earlier = covering(key, position).findFirst();
        earlier.ifPresent(veto -> vetoes.remove(key, veto));
        vetoes.put(key, new Veto(earlier.map(Veto::start).orElse(position), arrived, error.get()));
      }
    }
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
    if (vetoes.isEmpty() || !REMOVALS.contains(command.name())) {
      return Optional.empty();
    }
    return command.keys(request).stream()
        .flatMap(key -> covering(key, position))
        .map(Veto::error)
        .findFirst();
  }

  private Stream<Veto> covering(ByteString key, long position) {
    return vetoes.get(key).stream().filter(veto -> veto.covers(position));
  }

  /** All commands up to this position have their replies. */
  void forgetUpTo(long position) {
    while (!vetoes.isEmpty() && vetoes.values().get(0).end() <= position) {
      vetoes.values().remove(0);
    }
  }
}
