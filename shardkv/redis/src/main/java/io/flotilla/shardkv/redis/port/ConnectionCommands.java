package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.DataConnection;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Executes the commands that use no data, and holds what they set. Owned by the loop. */
final class ConnectionCommands {

  private static final int NAME_BYTES_MAX = 1 << 10;
  private static final Reply NO_INTEGER = Reply.error("value is not an integer or out of range");
  private static final Reply NO_CLUSTER = Reply.error("This instance has cluster support disabled");

  private final PortContext port;
  private final Login login;
  private final long id;
  private int protocol = 2;
  private int database;
  private ByteString name = ByteString.EMPTY;

  ConnectionCommands(PortContext port, Login login, long id) {
    this.port = port;
    this.login = login;
    this.id = id;
  }

  /** The error for a subcommand that the port lacks, or that has the wrong arguments. */
  static Reply unknownSubcommand(Request request, String known) {
    return Refusal.MISSING.error(
        "unknown subcommand or wrong number of arguments for '"
            + request.quoted(1)
            + "'. Flotilla supports "
            + known
            + ".");
  }

  long id() {
    return id;
  }

  Login login() {
    return login;
  }

  ServerCommands server() {
    return port.server();
  }

  int protocol() {
    return protocol;
  }

  int database() {
    return database;
  }

  /**
   * Queues a command inside MULTI. It runs after the commit, so it is tried now, when a refusal can
   * still stop the other commands.
   */
  Reply queue(Supplier<Reply> command, Request request, DataConnection data) {
    Reply tried = tryOut(command, request);
    if (Reply.isRefusal(tried)) {
      data.spoil();
      return tried;
    }
    // A later SELECT may have changed the database by then.
    boolean isFinal = request.keyword(0).equals("select");
    return data.queue(request, tried, isFinal ? () -> tried : command);
  }

  /**
   * Executes a command, and undoes what it has changed. The commands after EXEC get their database
   * before it is known whether EXEC commits, so a SELECT must not change it.
   */
  private Reply tryOut(Supplier<Reply> command, Request request) {
    if (ClientCommands.isKill(request)) {
      return Refusal.OTHER.error("CLIENT KILL is not allowed inside MULTI");
    }
    ByteString oldName = name;
    int oldDatabase = database;
    Reply reply = command.get();
    name = oldName;
    if (database != oldDatabase) {
      database = oldDatabase;
      return Refusal.OTHER.error("SELECT cannot change the database inside MULTI; send it before");
    }
    return reply;
  }

  void reset(Consumer<Reply> done) {
    database = 0;
    protocol = 2;
    name = ByteString.EMPTY;
    login.reset(() -> done.accept(new Reply.Status("RESET")));
  }

  void auth(Request request, Consumer<Reply> done) {
    if (request.size() > 3) {
      done.accept(Reply.SYNTAX_ERROR);
    } else if (request.size() == 3) {
      login.authenticate(request.word(1), request.word(2), done);
    } else if (login.isPlaintext()) {
      done.accept(
          Reply.error(
              "AUTH <password> called without any password configured for the default user."
                  + " Are you sure your configuration is correct?"));
    } else {
      login.authenticate(Login.DEFAULT_USER, request.word(1), done);
    }
  }

  Reply function(Request request) {
    return request.keyword(1).equals("flush")
        ? Reply.OK
        : unknownSubcommand(request, "no functions, but it has EVAL");
  }

  /** Executes a command that only the cluster face has. */
  Reply inCluster(Function<Topology, Reply> command) {
    return port.topology().map(command).orElse(NO_CLUSTER);
  }

  void hello(Request request, Consumer<Reply> done) {
    Optional<Long> version =
        request.size() > 1 ? integer(request, 1) : Optional.of((long) protocol);
    if (version.isEmpty()) {
      done.accept(Reply.error("Protocol version is not an integer or out of range"));
      return;
    } else if (version.get() != 2 && version.get() != 3) {
      done.accept(new Reply.Failure("NOPROTO unsupported protocol version"));
      return;
    }
    int userAt = 0;
    ByteString newName = name;
    int at = 2;
    while (at < request.size()) {
      if (request.keyword(at).equals("auth") && at + 2 < request.size()) {
        userAt = at + 1;
        at += 3;
      } else if (request.keyword(at).equals("setname") && at + 1 < request.size()) {
        newName = request.word(at + 1);
        at += 2;
      } else {
        done.accept(Reply.error("Syntax error in HELLO option '" + request.quoted(at) + "'"));
        return;
      }
    }
    ByteString given = newName;
    Consumer<Reply> then =
        verdict ->
            done.accept(
                verdict.equals(Reply.OK) ? welcome(version.get().intValue(), given) : verdict);
    if (userAt > 0) {
      login.authenticate(request.word(userAt), request.word(userAt + 1), then);
    } else {
      then.accept(login.access().isPresent() ? Reply.OK : login.refusal());
    }
  }

  private Reply welcome(int version, ByteString newName) {
    Reply named = rename(newName);
    if (!named.equals(Reply.OK)) {
      return named;
    }
    protocol = version;
    return Reply.pairs(
        Reply.of("server"),
        Reply.of("redis"),
        Reply.of("version"),
        Reply.of(ServerCommands.REDIS_VERSION),
        Reply.of("proto"),
        Reply.of(protocol),
        Reply.of("id"),
        Reply.of(id),
        Reply.of("mode"),
        Reply.of(PortContext.mode(port.topology().isPresent())),
        Reply.of("role"),
        Reply.of(port.role().isStandby() ? "replica" : "master"),
        Reply.of("modules"),
        Reply.array());
  }

  Reply select(Request request) {
    Reply reply = checkDatabase(request);
    if (reply.equals(Reply.OK)) {
      database = Integer.parseInt(request.text(1));
    }
    return reply;
  }

  private Reply checkDatabase(Request request) {
    Optional<Long> index = integer(request, 1);
    if (index.isEmpty()) {
      return NO_INTEGER;
    } else if (index.get() != 0 && port.topology().isPresent()) {
      return Reply.error("SELECT is not allowed in cluster mode");
    }
    return Databases.exists(index.get()) ? Reply.OK : Databases.OUT_OF_RANGE;
  }

  Reply client(Request request) {
    if (ClientCommands.isKill(request)) {
      return new ClientCommands(port.traffic(), this).kill(request);
    }
    return switch (request.keyword(1) + "/" + request.size()) {
      case "id/2" -> Reply.of(id);
      case "getname/2" -> name.isEmpty() ? Reply.NIL : Reply.of(name);
      case "setname/3" -> rename(request.word(2));
      case "setinfo/4" -> Reply.OK;
      case "list/2" -> new ClientCommands(port.traffic(), this).list();
      default ->
          unknownSubcommand(request, "CLIENT ID, GETNAME, SETNAME, SETINFO, LIST, KILL and REPLY");
    };
  }

  String describe() {
    return String.format(
        Locale.ROOT,
        "id=%d addr=%s name=%s db=%d resp=%d",
        id,
        login.address(),
        name.toStringUtf8(),
        database,
        protocol);
  }

  private Reply rename(ByteString newName) {
    if (newName.size() > NAME_BYTES_MAX) {
      return Refusal.BYTES.error("a client name has at most " + NAME_BYTES_MAX + " bytes");
    }
    for (byte each : newName) {
      if (each < '!' || each > '~') {
        return Reply.error("Client names cannot contain spaces, newlines or special characters.");
      }
    }
    name = newName;
    return Reply.OK;
  }

  /** The reply follows those of the earlier writes, which a majority has on disk by then. */
  Reply await(Request request) {
    Optional<Long> timeout = integer(request, 2);
    if (integer(request, 1).isEmpty()) {
      return NO_INTEGER;
    } else if (timeout.isEmpty()) {
      return Reply.error("timeout is not an integer or out of range");
    }
    return timeout.get() < 0
        ? Reply.error("timeout is negative")
        : Reply.of(port.server().followersInMajority());
  }

  static Optional<Long> integer(Request request, int index) {
    String text = request.text(index);
    return text.matches("0|-?[1-9][0-9]{0,17}")
        ? Optional.of(Long.parseLong(text))
        : Optional.empty();
  }
}
