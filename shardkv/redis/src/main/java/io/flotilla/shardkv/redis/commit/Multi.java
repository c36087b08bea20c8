package io.flotilla.shardkv.redis.commit;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.NamedKeys;
import io.flotilla.shardkv.redis.ReplyRoom;
import io.flotilla.shardkv.redis.commands.Keys;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Cost;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.store.WatchedKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The commands between MULTI and EXEC. Pure, except for the commands that use no data. */
public final class Multi {
  public static final Reply QUEUED = new Reply.Status("QUEUED");
  public static final Reply NOT_ALLOWED =
      Refusal.OTHER.error("Command not allowed inside a transaction");

  /**
   * More than a transaction can write, because the pages of collections are written before it. The
   * connection's memory holds the commands until the reply of EXEC.
   */
  private static final long BYTES_MAX = 32L << 20;

  /** The memory of a word, apart from its bytes. */
  private static final int WORD_BYTES = 48;

  /** The least that the reply of a command without data counts for, because it may yet grow. */
  private static final int REPLY_BYTES = 2 << 10;

  private static final int STEP_WORK = 500;

  private record Step(Rule rule, Request request) {}

  /** The function of an EXEC, with the parts from which another node can build it too. */
  public record Exec(Multi commands, WatchedKeys watched)
      implements BiFunction<Request, Rows, Reply> {
    @Override
    public Reply apply(Request request, Rows rows) {
      // SAFETY redis-exec-compares-watched-keys: the client has computed from their old values
      if (!watched.areUnchangedIn(rows)) {
        return Reply.NIL_ARRAY;
      }
      return rows.together(() -> commands.run(rows));
    }
  }

  private final List<Step> steps = new ArrayList<>();
  private final Map<Integer, Supplier<Reply>> withoutData = new TreeMap<>();
  private final Set<ByteString> keys = new TreeSet<>(KeyOrder.UNSIGNED);
  private final Set<ByteString> sources = new LinkedHashSet<>();

  private long bytes;
  private boolean isSpoiled;

  public Multi(Set<ByteString> watched) {

    keys.addAll(watched);
  }

  public Reply add(Rule rule, Request request) {
    Reply reply = admit(request, Keys.valid(rule.command().keys(request)));
    if (!isSpoiled) {
      steps.add(new Step(rule, request));
    }
    return reply;
  }

  public Reply add(Request request, Reply example, Supplier<Reply> command) {
    // The reply will be in memory as objects and as bytes.
    bytes += isSpoiled ? 0 : Math.max(REPLY_BYTES, 2 * ReplyWriter.bytesMax(example));
    Reply reply = admit(request, List.of());
    if (!isSpoiled) {
      withoutData.put(steps.size() + withoutData.size(), command);
    }
    return reply;
  }

  private Reply admit(Request request, List<ByteString> used) {
    if (isSpoiled) {
      return QUEUED;
    }
    keys.addAll(used);
    request.words().forEach(word -> bytes += WORD_BYTES + word.size());
    // All calls of a loaded script share one copy of its source.
    if (request.keyword(0).startsWith("evalsha") && !sources.add(request.word(1))) {
      bytes -= request.word(1).size();
    }
    if (keys.size() > TransactionLimits.TOTAL_KEYS_MAX) {
      spoil();
      return Failures.tooManyKeys();
    }
    if (bytes > BYTES_MAX) {
      spoil();
      return Refusal.BYTES.error(
          "the commands of a transaction have at most " + BYTES_MAX + " bytes");
    }
    return QUEUED;
  }

  public long heldBytes() {
    return bytes;
  }

  public void spoil() {
    isSpoiled = true;
    steps.clear();
  }

  /** Why EXEC must not run. The caller's rights may have changed since a command was queued. */
  public Optional<Reply> refusal(Access access) {
    if (isSpoiled) {
      return Optional.of(
          new Reply.Failure("EXECABORT Transaction discarded because of previous errors."));
    }
    return steps.stream()
        .flatMap(step -> step.rule().command().check(step.request(), access).stream())
        .findFirst()
        .map(Failures::of);
  }

  /** The first veto on a command. */
  Optional<Reply> veto(ReplyRoom room) {
    Set<ByteString> seen = new LinkedHashSet<>();
    for (Step step : steps) {
      Optional<Reply> veto = room.vetoOn(step.rule().command(), step.request(), seen::contains);
      if (veto.isPresent()) {
        return veto;
      }
      seen.addAll(step.rule().command().seenKeys(step.request()));
    }
    return Optional.empty();
  }

  /** The keys of the commands. */
  public NamedKeys named() {
    return part ->
        steps.stream()
            .flatMap(step -> part.apply(step.rule().command(), step.request()).stream())
            .toList();
  }

  /** The keys of those commands that need more than a head. */
  List<ByteString> valueKeys() {
    return steps.stream()
        .filter(step -> step.rule().needs() != Rule.Needs.HEAD)
        .flatMap(step -> step.rule().command().keys(step.request()).stream())
        .toList();
  }

  /** The keys of the commands, and the watched ones. */
  public List<ByteString> keys() {
    return List.copyOf(keys);
  }

  /** The commands that use data. */
  public List<Request> requests() {
    return steps.stream().map(Step::request).toList();
  }

  /** All commands as one, which does nothing if a watched key has changed. */
  public Rule rule(WatchedKeys watched) {
    boolean writes =
        steps.stream().anyMatch(step -> step.rule().command().kind() == Command.Kind.WRITE);
    Flag[] inherited =
        Stream.of(Flag.SCRIPT, Flag.PUBLISHES)
            .filter(flag -> steps.stream().anyMatch(step -> step.rule().command().has(flag)))
            .toArray(Flag[]::new);
    return new Rule(
        Command.keyless("exec", 1, writes ? Command.Kind.WRITE : Command.Kind.READ).with(inherited),
        steps.stream()
            .map(step -> step.rule().needs())
            .max(Comparator.naturalOrder())
            .orElse(Rule.Needs.HEAD),
        new Exec(this, watched));
  }

  private Reply run(Rows rows) {
    List<Reply> replies = new ArrayList<>(steps.size());
    for (Step step : steps) {
      Reply reply = step.rule().applyAsStep(step.request(), rows);
      rows.charge(rows.light(STEP_WORK));
      rows.charge(Cost.BYTES_RETURNED, ReplyWriter.bytesMax(reply));
      replies.add(reply);
    }
    return new Reply.Array(replies);
  }

  /** If the rule has committed, runs the commands that use no data and adds their replies. */
  public Reply complete(Reply ofRule) {
    if (!(ofRule instanceof Reply.Array array) || withoutData.isEmpty()) {
      return ofRule;
    }
    List<Reply> replies = new ArrayList<>(array.items());
    withoutData.forEach((position, command) -> replies.add(position, command.get()));
    return new Reply.Array(replies);
  }
}
