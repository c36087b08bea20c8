package io.flotilla.shardkv.redis.data;

import io.flotilla.shardkv.redis.resp.Reply;

/** Ends a command with an error reply. A command throws it before its first write. */
final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Reply reply;

  /**
   * @param message without the code {@code ERR}
   */
  CommandError(String message) {
    this(message, Reply.error(message));
  }

  CommandError(Reply reply) {
    this("", reply);
  }

  private CommandError(String message, Reply reply) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.reply = reply;
  }

  static CommandError syntax() {
    return new CommandError("syntax error");
  }

  static CommandError arity(String command) {
    return new CommandError("wrong number of arguments for '" + command + "' command");
  }

  Reply reply() {
    return reply;
  }
}
