package io.flotilla.client.coordination;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.v1.Compare;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, or the leadership of an election, that this process has won. It lasts until it is closed
 * or lost. Thread-safe, and not reentrant.
 *
 * <p>A process can be paused just after it has seen that it holds the lock. So guard every write:
 * in this store with a transaction, and elsewhere with the {@link #token}.
 */
public final class HeldLock implements AutoCloseable {
  private final String name;
  private final ByteString key;
  private final long token;
  private final KeptLease lease;

  HeldLock(String name, ByteString key, long token, KeptLease lease) {
    this.name = name;
    this.key = key;
    this.token = token;
    this.lease = lease;
  }

  /**
   * The fencing token. Each holder has a higher one than all before it, so another system can
   * refuse a token below the highest that it has seen.
   *
   * @throws FlotillaException LEASE_EXPIRED if the lock is lost or released
   */
  public long token() {
    if (!isHeld()) {
      throw new FlotillaException(
          FlotillaException.Code.LEASE_EXPIRED, "the lock " + name + " is no longer held");
    }
    return token;
  }

  /**
   * A condition for {@link Transaction#when} that holds only until another process can get the
   * lock.
   */
  public Compare fence() {
    return Transaction.version(key, token);
  }

  /** Whether no other process can have the lock now. Once it is false, it stays false. */
  public boolean isHeld() {
    return lease.isAlive();
  }

  /** Completes with the cause when the lock is lost. It never completes after a release. */
  public CompletableFuture<FlotillaException> lost() {
    return lease.lost();
  }

  /**
   * Passes the lock on, and never frees the lock of a later holder. The future fails with
   * LEASE_EXPIRED where {@link #close} would throw.
   */
  public CompletableFuture<Void> release() {
    return lease.releaseLock(name, key, token);
  }

  /**
   * Releases the lock, and waits for that as {@link KeptLease#close} does.
   *
   * @throws FlotillaException LEASE_EXPIRED if the lock was lost, unless the caller knows that from
   *     {@link #isHeld}, {@link #token}, {@link #lost} or the fence of a function. Closing the
   *     client is no loss.
   */
  @Override
  public void close() {
    lease.closeLock(name, key, token);
  }

  /** Notes that the holder is being told of the loss, which {@link #close} then need not do. */
  @Internal
  public void lossSeen() {
    lease.lossSeen();
  }

  /** The store through which the lock was taken. */
  @Internal
  public KeyValueStore store() {
    return lease.store;
  }

  /** Runs {@code action} when the lock is lost or released. */
  @Internal
  public void onEnd(Runnable action) {
    var _ = lease.ended.thenRun(action);
  }

  void leave() {
    lease.leave();
  }

  @Override
  public String toString() {
    return "lock " + name + " with token " + token;
  }
}
