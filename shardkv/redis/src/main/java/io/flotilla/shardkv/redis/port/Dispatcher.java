package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.internal.v1.RedisNode;
import io.flotilla.shardkv.redis.BlockedCommand;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.DataConnection;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.Masters;
import io.flotilla.shardkv.redis.RedisCommands;
import io.flotilla.shardkv.redis.data.DataCommands;
import io.flotilla.shardkv.redis.port.ReplyQueue.Place;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks the requests of one connection in the order of Redis: name, arity, login, rights and slot.
 * It passes on those that remain. Owned by the loop.
 */
final class Dispatcher {
  private static final int NO_SLOT = -1;
  private static final int SEVERAL_SLOTS = -2;
  private static final int HTTP_WORD_BYTES_MAX = 5;
  private static final List<String> UNCHECKED = List.of("multi", "select");
  private static final Reply CROSS_SLOT =
      new Reply.Failure("CROSSSLOT Keys in request don't hash to the same slot");
  private static final Reply NO_RECEIVERS = Reply.of(0);
  private static final Reply UNHEARD =
      new Reply.Failure("READONLY this cluster is a standby or is demoted; publish at the primary");

  private final PortContext port;
  private final Runnable onResumed;
  private final Runnable onQuit;
  private final Login login;
  private final DataConnection data;
  private final ConnectionCommands connection;
  private final Subscriptions subscriptions;
  private final Optional<Redirections> redirections;

  /** The slot of the commands that MULTI has queued on the cluster face. */
  private int queuedSlot = NO_SLOT;

  private boolean isWaiting;
  private boolean isClosed;

  /**
   * @param onResumed runs when {@link #isWaiting} has turned false, or a command has begun to wait
   *     for its keys
   */
  Dispatcher(
      PortContext port,
      ByteStream stream,
      ReplyQueue replies,
      long id,
      Runnable onResumed,
      Runnable onQuit) {
    this.port = port;
    this.onResumed = onResumed;
    this.onQuit = onQuit;
    this.login = new Login(stream, port.logins());
    this.redirections = port.topology().map(known -> new Redirections(known, port.warnings()));
    this.data = port.data().open(redirections.map(Masters.class::cast), stream.memory());
    this.connection = new ConnectionCommands(port, login, id);
    this.subscriptions = new Subscriptions(port, login, connection, replies, onQuit);

    isWaiting = true;
    login.reset(
        () -> {
          isWaiting = false;
          onResumed.run();
        });
  }

  /** A web page can make a browser send HTTP to a loopback port, with commands in its body. */
  static boolean isHttp(Request request) {
    int size = request.word(0).size();
    return size >= HTTP_WORD_BYTES_MAX - 1
        && size <= HTTP_WORD_BYTES_MAX
        && (request.keyword(0).equals("post") || request.keyword(0).equals("host:"));
  }

  /**
   * Whether a login, a question to other nodes or a blocking command is under way, before which no
   * further command may start.
   */
  boolean isWaiting() {
    return isWaiting;
  }

  Optional<BlockedCommand> blocked() {
    return data.blocked();
  }

  ConnectionCommands connection() {
    return connection;
  }

  boolean isSubscribed() {
    return subscriptions.isSubscribed();
  }

  boolean isAnonymous() {
    return login.access().isEmpty();
  }

  /** The memory of transactions and subscriptions, which the queue of replies does not see. */
  long heldBytes() {
    return data.heldBytes() + subscriptions.heldBytes();
  }

  void close() {
    isClosed = true;
    subscriptions.clear();

    data.reset();
  }

  /**
   * @param hasRoom whether the node has memory for a command that uses data
   */
  void dispatch(Request request, Place place, boolean hasRoom) {
    Optional<Command> known = port.server().find(request.keyword(0));
    count(request, known.isPresent());
    if (known.isEmpty()) {
      refuse(DataCommands.unknown(request, data.isQueuing()), place);
      return;
    }
    Command command = known.get();
    redirections.ifPresent(chosen -> chosen.note(command));
    if (!command.fits(request)) {
      refuseArity(command, place);
    } else if (ConnectionCommands.showsRole(command) && !port.role().isKnown()) {
      await(
          port.role()::find, () -> admit(countingKeys(command, request), request, place, hasRoom));
    } else {
      admit(
          countingKeys(command, request),
          Databases.place(command, request, connection.database()),
          place,
          hasRoom);
    }
  }

  /** A stranger leaves no names in the log. */
  private void count(Request request, boolean isKnown) {
    port.traffic().countCommand();
    String name = RedisCommands.nameOf(request);
    if ((!isKnown || RedisCommands.isMissingSubcommand(name)) && !isAnonymous()) {
      port.missing().count(name);
    }
  }

  private Command countingKeys(Command command, Request request) {
    return command.name().equals("info")
            && ServerCommands.wantsKeyspace(request)
            && !data.isQueuing()
        ? DataCommands.INFO_KEYSPACE
        : command;
  }

  /** A WATCH without keys guards nothing, so as in Redis it leaves the coming EXEC alone. */
  private void refuseArity(Command command, Place place) {
    Reply error = Reply.wrongArity(command.name());
    if (command.name().equals("watch")) {
      refuse(error, place);
    } else {
      refuse(command, error, place);
    }
  }

  private void await(Consumer<Runnable> question, Runnable then) {
    isWaiting = true;
    question.accept(
        () -> {
          isWaiting = false;
          if (!isClosed) {
            then.run();
            onResumed.run();
          }
        });
  }

  private void admit(Command command, Request request, Place place, boolean hasRoom) {
    Optional<Reply> whileSubscribed = subscriptions.refusal(command, request);
    if (whileSubscribed.isPresent()) {
      refuse(whileSubscribed.get(), place);
    } else if (ConnectionCommands.needsNoLogin(command)) {
      changeConnection(command, request, place);
    } else {
      check(command, request, hasRoom)
          .ifPresentOrElse(
              refusal -> refuse(command, refusal, place), () -> locate(command, request, place));
    }
  }

  /** Answers with an error, which inside MULTI also fails the transaction. */
  void refuse(Reply error, Place place) {
    if (data.isQueuing()) {
      data.spoil();
    }
    place.answer(error, connection.protocol());
  }

  /** The same for a request of which only the name is known. */
  void refuse(String name, Reply error, Place place) {
    port.server()
        .find(name)
        .ifPresentOrElse(command -> refuse(command, error, place), () -> refuse(error, place));
  }

  private void refuse(Command command, Reply error, Place place) {
    if (command.name().equals("exec") && error instanceof Reply.Failure failure) {
      data.reset();
      String reason = failure.line().replaceFirst("^ERR ", "");
      refuse(
          new Reply.Failure(
              "EXECABORT Transaction discarded because of: " + reason, failure.refusal()),
          place);
    } else {
      data.refused(command);
      place.answer(error, connection.protocol());
    }
  }

  private Optional<Reply> check(Command command, Request request, boolean hasRoom) {
    if (isAnonymous()) {
      return Optional.of(login.refusal());
    }
    Access access = login.access().orElseThrow();
    boolean usesData = command.kind() != Command.Kind.CONNECTION;
    if (usesData && !hasRoom) {
      return Optional.of(Failures.of(CallerMemory.FULL));
    }
    // After a refused MULTI, its commands would run one by one. They and EXEC are checked instead.
    // After a refused SELECT, a DEL or FLUSHDB would hit the keys of another database.
    if (access instanceof Access.Unrestricted || UNCHECKED.contains(command.name())) {
      return Optional.empty();
    }
    // This is the only check, because the port reaches the store with the rights of its node.
    Optional<RpcFailure> refusal = command.check(request, access);
    if (refusal.isEmpty() && usesData) {
      refusal = access.charge(Math.max(1, command.keys(request).size()));
    }
    return refusal.map(Failures::of);
  }

  private void changeConnection(Command command, Request request, Place place) {
    Consumer<Reply> done =
        reply -> {
          isWaiting = false;
          place.answer(reply, connection.protocol());
        };
    if (command.name().equals("quit")) {
      subscriptions.clear();
      done.accept(Reply.OK);
      onQuit.run();
    } else if (command.name().equals("reset")) {
      subscriptions.clear();
      data.reset();
      place.choose(ReplyQueue.Mode.ON);
      isWaiting = true;
      connection.reset(done);
    } else if (data.isQueuing()) {
      refuse(Reply.error("Command not allowed inside a transaction"), place);
    } else {
      isWaiting = true;
      connection.greet(command, request, done);
    }
  }

  /** On the cluster face, sends the client to the leader of the command's slot. */
  private void locate(Command command, Request request, Place place) {
    if (port.topology().isEmpty()) {
      execute(command, request, place);
      return;
    }
    Topology topology = port.topology().get();
    if (!data.isQueuing()) {
      queuedSlot = NO_SLOT;
    }
    int slot = slotOf(command.keys(request));
    if (slot == SEVERAL_SLOTS) {
      refuse(command, CROSS_SLOT, place);
    } else if (queuedSlot == SEVERAL_SLOTS && command.name().equals("exec")) {
      data.reset();
      refuse(CROSS_SLOT, place);
    } else if (place.isSilent() || !needsTopology(command, slot, topology)) {
      // A client that gets no MOVED would lose all its writes to a slot whose leader has changed.
      executeIn(slot, command, request, place);
    } else if (topology.isFresh()) {
      redirect(slot, command, request, place);
    } else {
      await(topology::refresh, () -> redirect(slot, command, request, place));
    }
  }

  /** A transaction that has begun here also ends here. */
  private boolean needsTopology(Command command, int slot, Topology topology) {
    return slot == NO_SLOT
        ? command.kind() == Command.Kind.READ || command.name().equals("cluster")
        : slot != queuedSlot && !topology.isServedHere(slot);
  }

  private void redirect(int slot, Command command, Request request, Place place) {
    if (slot == NO_SLOT) {
      redirections.orElseThrow().beforeKeyless(request);
    }
    Optional<RedisNode> leader =
        slot == NO_SLOT ? Optional.empty() : redirections.orElseThrow().target(slot);
    if (leader.isPresent()) {
      refuse(
          command,
          new Reply.Failure("MOVED " + slot + " " + ClusterCommands.address(leader.get())),
          place);
    } else {
      executeIn(slot, command, request, place);
    }
  }

  private void executeIn(int slot, Command command, Request request, Place place) {
    if (slot != NO_SLOT) {
      queuedSlot = queuedSlot == NO_SLOT || queuedSlot == slot ? slot : SEVERAL_SLOTS;
    }
    execute(command, request, place);
  }

  private void execute(Command command, Request request, Place place) {
    if (command.name().equals("script")) {
      await(over -> script(request, place, over), () -> {});
    } else if (Subscriptions.serves(command)) {
      subscribe(request, place);
    } else if (command.name().equals("client") && request.keyword(1).equals("reply")) {
      chooseReplies(request, place);
    } else if (!command.runsScript()) {
      pass(command, request, place);
    } else if (port.scripts().lacks(command, request)) {
      await(over -> port.scripts().fetch(request, over), () -> evaluate(command, request, place));
    } else {
      evaluate(command, request, place);
    }
  }

  private void subscribe(Request request, Place place) {
    if (data.isQueuing()) {
      refuse(Reply.error("Command not allowed inside a transaction"), place);
    } else {
      await(over -> subscriptions.execute(request, place, over), () -> {});
    }
  }

  private void chooseReplies(Request request, Place place) {
    Optional<ReplyQueue.Mode> mode =
        Stream.of(ReplyQueue.Mode.values())
            .filter(each -> request.size() == 3 && each.name().equalsIgnoreCase(request.text(2)))
            .findFirst();
    if (data.isQueuing()) {
      refuse(Reply.error("Command not allowed inside a transaction"), place);
    } else {
      mode.ifPresent(place::choose);
      place.answer(mode.isPresent() ? Reply.OK : Reply.SYNTAX_ERROR, connection.protocol());
    }
  }

  /** SCRIPT acts at once even inside MULTI, so that a queued EVALSHA finds what it has loaded. */
  private void script(Request request, Place place, Runnable over) {
    port.scripts()
        .execute(
            request,
            login.access().orElseThrow(),
            reply -> {
              answerOrQueue(request, reply, place);
              over.run();
            });
  }

  private void evaluate(Command command, Request request, Place place) {
    port.scripts()
        .resolve(
            command,
            request,
            withSource -> pass(command, withSource, place),
            error -> answerOrQueue(request, error, place));
  }

  private void answerOrQueue(Request request, Reply reply, Place place) {
    // SAFETY redis-refused-scripts-fail-exec: the other commands would commit without the script
    if (data.isQueuing() && !Reply.isRefusal(reply)) {
      place.answer(data.queue(request, () -> reply), connection.protocol());
    } else {
      refuse(reply, place);
    }
  }

  private void pass(Command command, Request request, Place place) {
    int protocol = connection.protocol();
    if (command.equals(DataCommands.INFO_KEYSPACE)) {
      data.execute(
          command,
          request,
          login.access().orElseThrow(),
          place,
          keys ->
              place.answerRead(
                  port.server().info(request, port.role().isStandby(), keys), protocol));
    } else if (!ServerCommands.isOfPort(command)) {
      Access access = login.access().orElseThrow();
      data.execute(
          command,
          request,
          access,
          place,
          command.kind() == Command.Kind.READ
              ? reply -> place.answerRead(reply, protocol)
              : reply ->
                  port.channels()
                      .publish(
                          reply, access, place, last -> answer(command, last, place, protocol)));
      data.blocked().ifPresent(blocked -> await(over -> follow(blocked, over), () -> {}));
    } else if (subscriptions.isConfined()) {
      place.answer(Subscriptions.pong(request), protocol);
    } else if (data.isQueuing()) {
      place.answer(connection.queue(command, request, data), protocol);
    } else if (command.name().equals("client")) {
      // An operator needs the list most when the port has no room for another client.
      place.answer(connection.execute(command, request), protocol);
    } else {
      place.answerRead(connection.execute(command, request), protocol);
    }
  }

  /** A standby has no subscribers, and only an error sends a publisher to the primary. */
  private void answer(Command command, Reply reply, Place place, int protocol) {
    if (command.publishes() && reply.equals(NO_RECEIVERS)) {
      SiteRole role = port.role();
      role.whenKnown(() -> place.answer(role.isStandby() ? UNHEARD : reply, protocol));
    } else {
      place.answer(reply, protocol);
    }
  }

  private void follow(BlockedCommand blocked, Runnable over) {
    blocked.listen(
        () -> {
          port.blocked().add(blocked);
          onResumed.run();
        },
        () -> {
          port.blocked().remove(blocked);
          over.run();
        });
  }

  private static int slotOf(List<ByteString> keys) {
    int slot = NO_SLOT;
    for (ByteString key : keys) {
      int next = KeySlot.slot(key);
      if (slot != NO_SLOT && slot != next) {
        return SEVERAL_SLOTS;
      }
      slot = next;
    }
    return slot;
  }
}
