package io.flotilla.shardkv.redis.data;

import io.flotilla.shardkv.redis.resp.Reply;

/** Ends a command with an error reply. A command throws it before its first write. */
final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * @param message without the code {@code ERR}
   */
  CommandError(String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
  }

  static CommandError syntax() {
    return new CommandError("syntax error");
  }

  static CommandError arity(String command) {
    return new CommandError("wrong number of arguments for '" + command + "' command");
  }

  Reply reply() {
    return Reply.error(String.valueOf(getMessage()));
  }
}
