package io.flotilla.sim;

import io.flotilla.base.rpc.CallerMemory;

/**
 * One account for all callers of a simulated node. It refuses above its limit, and closes nothing.
 */
public final class SimCallerMemory implements CallerMemory {
  private long limit = Long.MAX_VALUE;
  private long held;

  SimCallerMemory() {}

  /** At first there is no limit. */
  public void limit(long bytes) {
    limit = bytes;
  }

  /** What services have added and not released, over all runs of the process. */
  public long heldBytes() {
    return held;
  }

  @Override
  public boolean hasRoom(long bytes) {
    return held + bytes <= limit;
  }

  @Override
  public boolean add(long bytes) {
    held += bytes;
    return true;
  }
}
