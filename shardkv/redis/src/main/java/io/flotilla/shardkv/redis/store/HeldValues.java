package io.flotilla.shardkv.redis.store;

import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.client.FlotillaException;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.v1.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What one command has read and computed so far, counted against its connection's budget. Neither
 * has an effect, so a command that finds no room can still be refused. Owned by the loop.
 */
public final class HeldValues {
  /** So little is never refused, and is not worth the budget's lock. */
  private static final int UNCOUNTED_BYTES_MAX = 8 << 10;

  private final CallerMemory memory;
  private long bytes;
  private long countedBytes;
  private long readBytes;
  private boolean isRefused;

  public HeldValues(CallerMemory memory) {
    this.memory = memory;
  }

  public static FlotillaException noRoom() {
    return new FlotillaException(FlotillaException.Code.BUSY, CallerMemory.FULL.message());
  }

  /** Counts the value of a get when it arrives. Without room, it is dropped and the get fails. */
  public CompletableFuture<Outcome> counting(CompletableFuture<Outcome> get) {
    return get.thenApply(
        outcome -> {
          readBytes += outcome.getGet().getValue().size();
          if (!raiseTo(readBytes)) {
            throw noRoom();
          }
          return outcome;
        });
  }

  /** Counts at least so many bytes in all, and returns whether there is room. */
  public boolean raiseTo(long total) {
    return add(Math.max(0, total - bytes));
  }

  /** Returns whether there is room. It asks for the sum, as it would for a reply of that size. */
  public boolean add(long more) {
    if (!isRefused && bytes + more - countedBytes > UNCOUNTED_BYTES_MAX) {
      memory.add(-countedBytes);
      isRefused = !memory.hasRoom(bytes + more);
      countedBytes = isRefused ? countedBytes : bytes + more;
      isRefused |= !memory.add(countedBytes);
    }
    bytes += isRefused ? 0 : more;
    return !isRefused;
  }

  public long bytes() {
    return bytes;
  }

  public boolean isRefused() {
    return isRefused;
  }

  /** Gives all bytes back. Counting can then begin anew. */
  public void release() {
    if (countedBytes > 0) {
      memory.add(-countedBytes);
    }
    bytes = 0;
    countedBytes = 0;
    readBytes = 0;
    isRefused = false;
  }

  /** Releases the bytes before it passes the reply on, which is counted by itself. */
  public Consumer<Reply> releasing(Consumer<Reply> done) {
    return reply -> {
      release();
      done.accept(reply);
    };
  }
}
