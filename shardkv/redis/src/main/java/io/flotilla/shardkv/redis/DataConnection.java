package io.flotilla.shardkv.redis;

import io.flotilla.base.rpc.Access;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The data commands of one connection, with its MULTI and WATCH. Owned by the loop. */
public interface DataConnection {
  /**
   * Executes a command, or queues it inside MULTI. Commands arrive in the order of the connection,
   * without waiting for earlier replies. The request {@linkplain Command#fits fits}, and has passed
   * {@link Command#check}.
   *
   * @param done gets the reply once, on the loop, possibly before this method returns
   */
  void execute(
      Command command, Request request, Access access, ReplyRoom room, Consumer<Reply> done);

  /** The last command, if it may block and has no reply yet. No other may be executed meanwhile. */
  Optional<BlockedCommand> blocked();

  /** Whether MULTI has been given, and neither EXEC nor DISCARD since. */
  boolean isQueuing();

  /**
   * Queues a command that uses no data, such as PING. EXEC calls {@code command} once if it
   * commits.
   *
   * @param example like the reply that it will give, for which memory is counted from now on
   * @return QUEUED, or an error if the transaction is too large
   */
  Reply queue(Request request, Reply example, Supplier<Reply> command);

  /** The keys of the commands since MULTI. The result outlasts the EXEC. */
  NamedKeys queuedKeys();

  /** The memory of its transactions and watched keys, whose commands already have replies. */
  long heldBytes();

  /** Makes the coming EXEC fail, because a command inside MULTI was refused. */
  void spoil();

  /** The same for a known command. A refused WATCH makes EXEC fail even before MULTI. */
  void refused(Command command);

  /** Discards MULTI and WATCH. Commands that are running still get their replies. */
  void reset();
}
