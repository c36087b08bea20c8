package io.flotilla.shardkv.redis;

import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;

/** Ends a command with an error reply. A command throws it before its first write. */
public final class CommandError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Reply reply;
  private final boolean endsAll;

  /**
   * An error that Redis gives too.
   *
   * @param message without the code {@code ERR}
   */
  public CommandError(String message) {
    this(message, Reply.error(message), false);
  }

  public CommandError(Reply reply) {
    this("", reply, Reply.isRefusal(reply));
  }

  private CommandError(String message, Reply reply, boolean endsAll) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.reply = reply;
    this.endsAll = endsAll;
  }

  /** An error that Redis would not have given. */
  public static CommandError of(Refusal refusal, String message) {
    return new CommandError(refusal.error(message));
  }

  /** Ends a script that lacks a right, or something that its commit has yet to provide. */
  public static CommandError endingScript(Reply reply) {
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

  /** Whether it ends the whole EXEC or script, instead of becoming the reply of one command. */
  public boolean endsAll() {
    return endsAll;
  }

  public Reply reply() {
    return reply;
  }
}
