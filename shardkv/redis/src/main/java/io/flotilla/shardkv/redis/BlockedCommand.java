package io.flotilla.shardkv.redis;

import io.flotilla.shardkv.redis.resp.Reply;

/** A command that may wait for a change of its keys, until it has its reply. Owned by the loop. */
public interface BlockedCommand {
  /**
   * Call this in the task that has executed the command.
   *
   * @param onWaiting runs at most once, when the first attempt has brought nothing
   * @param onOver runs after the reply has been given
   */
  void listen(Runnable onWaiting, Runnable onOver);

  /** Whether it may take elements, which a standby cannot allow. */
  boolean isWrite();

  /** Whether its first attempt has brought nothing. */
  boolean isWaiting();

  /** Ends it with this reply. If a pop is being committed, the reply of that pop comes instead. */
  void release(Reply reply);
}
