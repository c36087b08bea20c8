package io.flotilla.shardkv.redis.data;

import io.flotilla.shardkv.redis.resp.Reply;

/** Ends a command with an error reply. A command throws it before its first write. */
public final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Reply reply;
  private final boolean isOfPort;

  /**
   * @param message without the code {@code ERR}
   */
  public CommandError(String message) {
    this(message, Reply.error(message), false);
  }

  public CommandError(Reply reply) {
    this("", reply, false);
  }

  private CommandError(String message, Reply reply, boolean isOfPort) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.reply = reply;
    this.isOfPort = isOfPort;
  }

  /** A refusal of something that Redis would do, so that no script is written to expect it. */
  public static CommandError ofPort(String message) {
    return new CommandError(message, Reply.error(message), true);
  }

  static CommandError ofPort(Reply reply) {
    return new CommandError("", reply, true);
  }

  public static CommandError wrongType() {
    return new CommandError(
        new Reply.Failure("WRONGTYPE Operation against a key holding the wrong kind of value"));
  }

  public static CommandError syntax() {
    return new CommandError("syntax error");
  }

  public static CommandError arity(String command) {
    return new CommandError("wrong number of arguments for '" + command + "' command");
  }

  boolean isOfPort() {
    return isOfPort;
  }

  public Reply reply() {
    return reply;
  }
}
