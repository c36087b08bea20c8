package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.RedisCommands;
import io.flotilla.shardkv.redis.channels.Payload;
import io.flotilla.shardkv.redis.channels.Subscriber;
import io.flotilla.shardkv.redis.port.ReplyQueue.Place;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Optional;

/** Joins a connection to its {@link Subscriber}. Owned by the loop. */
final class Subscriptions implements Subscriber.Connection {
  private static final ByteString KEY_EVENTS = ByteString.copyFromUtf8("__key");
  private static final String NO_KEY_EVENTS =
      "a Redis client has subscribed to keyspace notifications, which Flotilla never sends;"
          + " follow the keys with a watch instead";
  private static final String PARTIAL_COUNT =
      "a reply to PUBSUB lacks the subscribers of a node that does not respond;"
          + " a lock that counts subscribers can now have two holders";

  private final PortContext port;
  private final Login login;
  private final ConnectionCommands connection;
  private final ReplyQueue replies;
  private final Runnable end;
  private final Subscriber subscriber;

  Subscriptions(
      PortContext port,
      Login login,
      ConnectionCommands connection,
      ReplyQueue replies,
      Runnable end) {
    this.port = port;
    this.login = login;
    this.connection = connection;
    this.replies = replies;
    this.end = end;
    this.subscriber = port.channels().open(this);
  }

  /** Whether the client cannot tell replies from messages, so that it has only a few commands. */
  boolean isConfined() {
    return subscriber.isSubscribed() && protocol() == 2;
  }

  /** Why the connection cannot take this command now. */
  Optional<Reply> refusal(Command command, Request request) {
    if (!isConfined() || command.has(Flag.WHILE_SUBSCRIBED)) {
      return Optional.empty();
    }
    String name = RedisCommands.nameOf(request);
    return Optional.of(
        Reply.error(
            "Can't execute '"
                + (RedisCommands.find(name).isPresent() ? name : command.name())
                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in"
                + " this context"));
  }

  /** The reply to PING while the connection {@link #isConfined}. */
  static Reply pong(Request request) {
    return request.size() > 2
        ? Reply.wrongArity("ping")
        : Reply.array(
            Reply.of("pong"), Reply.of(request.size() == 2 ? request.word(1) : ByteString.EMPTY));
  }

  /** Executes a command of pub/sub. No other command starts before {@code over}. */
  void execute(Request request, Place place, Runnable over) {
    if (request.keyword(0).equals("pubsub")) {
      port.channels()
          .survey(
              request,
              access(),
              port.topology().isPresent(),
              reply -> {
                if (port.topology().isEmpty() && port.channels().lacksNode()) {
                  port.warnings().warn(PARTIAL_COUNT);
                }
                place.answerRead(reply, protocol());
                over.run();
              });
      return;
    }
    Runnable change =
        () -> {
          change(request, place);
          over.run();
        };
    port.role().whenKnown(() -> port.channels().whenJoined(change));
  }

  private void change(Request request, Place place) {
    if (place.isClosed()) {
      return;
    }
    if (port.role().isStandby() && !request.keyword(0).endsWith("unsubscribe")) {
      place.answer(BlockedClients.REPLICA, protocol());
      return;
    }
    port.blocked().watchRole();
    try {
      place.confirm(subscriber.execute(request));
      if (awaitsKeyEvents(request)) {
        port.warnings().warn(NO_KEY_EVENTS);
      }
    } catch (CommandError refusal) {
      place.answer(refusal.reply(), protocol());
    }
  }

  /** Redis accepts this too while its notifications are off, so libraries expect no error. */
  private static boolean awaitsKeyEvents(Request request) {
    return !request.keyword(0).endsWith("unsubscribe")
        && request.words().stream().anyMatch(name -> name.startsWith(KEY_EVENTS));
  }

  void clear() {
    subscriber.clear();
  }

  boolean isSubscribed() {
    return subscriber.isSubscribed();
  }

  long heldBytes() {
    return subscriber.heldBytes();
  }

  @Override
  public int protocol() {
    return connection.protocol();
  }

  @Override
  public int database() {
    return connection.database();
  }

  @Override
  public Access access() {
    return login.access().orElseThrow();
  }

  @Override
  public boolean hasRoom(long bytes) {
    return replies.hasRoom(bytes);
  }

  @Override
  public boolean isClosed() {
    return replies.discardIfClosed();
  }

  @Override
  public boolean push(ByteString message, Payload payload) {
    boolean isQueued = replies.push(message, payload);
    if (!isQueued) {
      port.log()
          .accept(
              "the subscriber of the Redis connection "
                  + connection.id()
                  + " reads its messages too slowly, so the node closes that connection");
    }
    return isQueued;
  }

  @Override
  public void end() {
    end.run();
  }
}
