package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.NamedKeys;
import io.flotilla.shardkv.redis.ReplyRoom;
import io.flotilla.shardkv.redis.channels.Payload;
import io.flotilla.shardkv.redis.commit.Multi;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The unanswered commands of one connection, whose replies leave in order. It accounts for all
 * memory of the connection, except for what the stream has taken. Owned by the loop.
 */
final class ReplyQueue {
  /** Ends the last command without a reply, as in Redis. BullMQ would report one at each close. */
  static final Reply LEFT = Reply.error("the client has closed its side of the connection");

  private static final int COMMANDS_MAX = 1_024;

  /** Bounds the requests under way, together with the replies that they are expected to get. */
  private static final long WINDOW_BYTES = 4 << 20;

  /** A new connection may have 32 commands under way, until its replies turn out to be small. */
  private static final long FIRST_EXPECTED_BYTES = WINDOW_BYTES / 32;

  private static final int SMALL_REPLY_BYTES = 8 << 10;
  private static final long REPLY_BYTES_MAX = 64L << 20;

  /** The messages that may wait for a subscriber, as in Redis. */
  private static final int PUSHED_BYTES_MAX = 32 << 20;

  /** Smaller changes of the held bytes are not worth the budget's lock. */
  private static final int UNREPORTED_BYTES_MAX = 4 << 10;

  private static final List<String> COUNTED_ERRORS =
      List.of("MOVED", "UNKNOWN", "CLUSTERDOWN", "TRYAGAIN", "NOAUTH", "NOPERM");

  /** Which of the next commands get their replies, as CLIENT REPLY chooses. */
  enum Mode {
    ON,
    OFF,
    SKIP
  }

  final RefusedReads refusedReads;

  private final EventLoop loop;
  private final ByteStream stream;
  private final CallerMemory memory;
  private final Meter meter;
  private final Refusals refusals;
  private final Runnable onReply;
  private final ArrayDeque<Place> places = new ArrayDeque<>();

  /** The messages for a subscriber that leave before all replies. */
  private final PushQueue pushed;

  /** The last confirmation of subscriptions, until it leaves. Messages must not overtake it. */
  private Optional<Place> confirmation = Optional.empty();

  private long queuedBytes;
  private long backlogBytes;
  private long inputBytes;
  private long reportedBytes;
  private long expectedBytes = FIRST_EXPECTED_BYTES;
  private boolean isDiscarded;
  private Mode mode = Mode.ON;

  /**
   * @param onReply runs when a command has got its reply or waits for room, and for messages
   */
  ReplyQueue(EventLoop loop, ByteStream stream, Meter meter, Refusals refusals, Runnable onReply) {
    this.loop = loop;
    this.stream = stream;
    this.memory = stream.memory();
    this.meter = meter;
    this.refusals = refusals;
    this.onReply = onReply;
    this.pushed = new PushQueue(stream, onReply);
    this.refusedReads = new RefusedReads(loop, this::report);
  }

  /** The place of one command in the order. */
  final class Place implements ReplyRoom {
    private final long position = refusedReads.position();
    private long bytes;
    private ByteString reply = ByteString.EMPTY;
    private long admittedBytes = SMALL_REPLY_BYTES;
    private Optional<Runnable> waiter = Optional.empty();
    private NamedKeys keys = NamedKeys.NONE;
    private boolean hasWaited;
    private boolean isSilent = mode != Mode.ON;

    private Place(long requestBytes) {
      this.bytes = requestBytes;
    }

    /** The replies behind the first cannot leave without it, so it may take what it sets free. */
    @Override
    public boolean hasRoom(long more) {
      return ReplyQueue.this.hasRoom(more) || (hasWaited && more <= laterReplyBytes());
    }

    private long laterReplyBytes() {
      return places.stream().mapToLong(place -> place.reply.size()).sum();
    }

    @Override
    public boolean add(long more) {
      return memory.add(more);
    }

    @Override
    public boolean addWork(long more) {
      return memory.addWork(more);
    }

    @Override
    public boolean admit(long replyBytes) {
      // A reply above the limit becomes a short error.
      if (replyBytes > admittedBytes && (replyBytes > REPLY_BYTES_MAX || hasRoom(replyBytes))) {
        admittedBytes = replyBytes;
      }
      return replyBytes <= admittedBytes;
    }

    /** After its wait, a command is the first of its connection, so a second would gain nothing. */
    @Override
    public boolean mayWait() {
      return !hasWaited && !isDiscarded && reply.isEmpty();
    }

    @Override
    public void await(Runnable then) {
      waiter = Optional.of(then);
      onReply.run();
    }

    @Override
    public boolean isClosed() {
      return isDiscarded;
    }

    @Override
    public Optional<Reply> vetoOn(Command command, Request request, Predicate<ByteString> isSeen) {
      return refusedReads.vetoOn(command, request, position, isSeen);
    }

    private void wake() {
      if (waiter.isPresent()) {
        hasWaited = true;
        loop.execute(waiter.get());
        waiter = Optional.empty();
      }
    }

    /** A read has no effect, so it can still be refused if there is no room for its result. */
    void answerRead(Reply result, int protocol) {
      long size = ReplyWriter.bytesMax(result);
      expect(size);
      Reply given = result;
      if (size > REPLY_BYTES_MAX) {
        given = Refusal.BYTES.error("a reply has at most " + REPLY_BYTES_MAX + " bytes");
      } else if (!admit(size)) {
        given = Failures.of(CallerMemory.FULL);
      }
      answer(given, protocol);
    }

    /** Names the keys of its command, for the {@link RefusedReads}. */
    void names(NamedKeys named) {
      keys = named;
    }

    void answer(Reply result, int protocol) {
      if (isDiscarded) {
        return;
      } else if (result.equals(LEFT)) {
        places.remove(this);
        set(ByteString.EMPTY);
        wake();
        return;
      }
      if (result instanceof Reply.Failure failure) {
        count(failure);
        failure.refusal().ifPresent(refusals::count);
        refusedReads.failed(keys, failure, position);
      } else if (!result.equals(Multi.QUEUED) && !result.equals(Reply.NIL_ARRAY)) {
        refusedReads.succeeded(keys, position);
      }
      // The request no longer counts as memory of the connection.
      keys = NamedKeys.NONE;
      set(ReplyWriter.encode(result, protocol));
      // A blocking command can end while its attempt waits for room.
      wake();
      expect(reply.size());
    }

    boolean isSilent() {
      return isSilent;
    }

    /** Sets the mode from this command on. SKIP covers it and the next, and does not end OFF. */
    void choose(Mode chosen) {
      isSilent = chosen != Mode.ON;
      mode = mode == Mode.OFF && chosen == Mode.SKIP ? Mode.OFF : chosen;
    }

    /** Answers a form of SUBSCRIBE or UNSUBSCRIBE, in any mode, because messages join it. */
    void confirm(ByteString confirmations) {
      isSilent = false;
      confirmation = Optional.of(this);
      set(confirmations);
    }

    private void set(ByteString encoded) {
      reply = encoded;
      queuedBytes += reply.size() - bytes;
      bytes = reply.size();
      report();
      onReply.run();
    }
  }

  Place add(long requestBytes) {
    Place place = new Place(requestBytes);
    places.add(place);
    mode = mode == Mode.SKIP ? Mode.ON : mode;
    queuedBytes += requestBytes;
    return place;
  }

  /** Queues a message for a subscriber. Returns false if its client has left too many unread. */
  boolean push(ByteString message, Payload payload) {
    long unsent = pushed.waitingBytes() + confirmation.map(place -> place.bytes).orElse(0L);
    if (unsent > PUSHED_BYTES_MAX
        || !(stream.isWritable() || hasRoom(PushQueue.costOf(message, payload)))) {
      return false;
    }
    if (confirmation.isPresent()) {
      confirmation.get().set(confirmation.get().reply.concat(message));
    } else {
      pushed.add(message, payload);
      report();
      onReply.run();
    }
    return !isDiscarded;
  }

  /**
   * A backlog may fill the connection's share, and shrinks only if its commands run. So while the
   * client reads, it counts only against the budget of the whole port.
   */
  boolean hasRoom(long bytes) {
    boolean hasRoom = memory.hasRoom(bytes);
    if (hasRoom || backlogBytes <= UNREPORTED_BYTES_MAX || isDiscarded || !stream.isWritable()) {
      return hasRoom;
    }
    memory.add(-backlogBytes);
    hasRoom = memory.hasRoom(backlogBytes + bytes);
    return memory.add(backlogBytes) && hasRoom;
  }

  boolean isEmpty() {
    return places.isEmpty();
  }

  /** Whether another command may start beside those under way. */
  boolean isWindowOpen() {
    return places.size() < COMMANDS_MAX
        && queuedBytes + places.size() * expectedBytes < WINDOW_BYTES;
  }

  /** Whether the connection has ended, or the port's budget is closing it. */
  boolean isDiscarded() {
    return isDiscarded;
  }

  /** Returns whether it is discarded. A socket's account ends before its connection learns that. */
  boolean discardIfClosed() {
    if (!isDiscarded && !stream.isWritable() && !memory.add(0)) {
      discard();
    }
    return isDiscarded;
  }

  /** Counts the bytes that have been read and are not yet a command. */
  void holdInput(long backlog, long other) {
    backlogBytes = backlog;
    inputBytes = backlog + other;
    report();
  }

  /**
   * Sends the replies that are next in order, in one write, and wakes the next command. Returns
   * their size.
   */
  long flush() {
    ByteString ready = ByteString.EMPTY;
    int count = 0;
    for (; !places.isEmpty() && !places.element().reply.isEmpty(); count++) {
      Place first = places.remove();
      refusedReads.forgetUpTo(first.position);
      queuedBytes -= first.reply.size();
      ready = first.isSilent ? ready : ready.concat(first.reply);
      if (confirmation.isPresent() && confirmation.get().equals(first)) {
        confirmation = Optional.empty();
      }
    }
    if (count > 0) {
      report();
      meter.count("flotilla_redis_commands_total", count);
    }
    if (!pushed.isEmpty()) {
      pushed.send(ready);
      report();
    } else if (!ready.isEmpty()) {
      stream.write(ready);
    }
    if (!places.isEmpty() && stream.isWritable()) {
      places.element().wake();
    }
    return ready.size();
  }

  /** Closes the stream after the replies that have left their places. */
  void close() {
    pushed.finish();
    report();
    stream.close();
  }

  void discard() {
    isDiscarded = true;
    places.forEach(Place::wake);
    places.clear();
    refusedReads.close();
    pushed.clear();
    memory.add(-reportedBytes);
    reportedBytes = 0;
  }

  private void expect(long replyBytes) {
    expectedBytes = Math.max(replyBytes, expectedBytes - expectedBytes / 16);
  }

  private void count(Reply.Failure failure) {
    String code = failure.code();
    meter.count("flotilla_redis_errors_total", COUNTED_ERRORS.contains(code) ? code : "OTHER", 1);
    if (RefusedReads.isVeto(failure)) {
      meter.count("flotilla_redis_unread_removals_total", 1);
    }
  }

  private void report() {
    long held = queuedBytes + inputBytes + pushed.heldBytes() + refusedReads.heldBytes();
    long change = held - reportedBytes;
    if (!isDiscarded && (Math.abs(change) > UNREPORTED_BYTES_MAX || (held == 0 && change != 0))) {
      reportedBytes = held;
      if (!memory.add(change)) {
        discard();
      }
    }
  }
}
