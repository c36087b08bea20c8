package io.flotilla.client.handoff;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the parts of one call share, if it is observed or a node makes it for a user. The loop
 * writes it, and any thread reads it.
 */
public final class CallTrace {
  public final String id;
  public final String overQuota;
  public final boolean addsNothing;
  public final AtomicInteger attempts = new AtomicInteger();
  public final AtomicInteger retries = new AtomicInteger();
  public final AtomicInteger redirects = new AtomicInteger();
  public final AtomicInteger runs = new AtomicInteger();

  /** The key or prefix of a transaction's last conflict. */
  public volatile Optional<ByteString> contended = Optional.empty();

  private volatile String node = "";

  /**
   * @param id for the servers' slow logs; empty for none
   * @param overQuota why the leaders must refuse the parts that add data; empty if they need not
   * @param addsNothing whether the call may pass the quota of a disk
   */
  public CallTrace(String id, String overQuota, boolean addsNothing) {
    this.id = id;
    this.overQuota = overQuota;
    this.addsNothing = addsNothing;
  }

  public void attempted(String address, boolean isRetry) {
    node = address;
    attempts.incrementAndGet();
    if (isRetry) {
      retries.incrementAndGet();
    }
  }

  /** The address of the last attempt. */
  public String node() {
    return node;
  }
}
