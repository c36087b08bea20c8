package io.flotilla.copies.storage;

import java.io.IOException;

/** The storage refuses a request or does not answer. The stored files may be intact. */
public final class StoreFailure extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean mayPass;

  private StoreFailure(boolean mayPass, String message) {
    super(message);
    this.mayPass = mayPass;
  }

  /** The storage is full or unreachable. A write may have happened all the same. */
  public static StoreFailure passing(String message) {
    return new StoreFailure(true, message);
  }

  /** The storage will refuse the request until its settings or the credentials are changed. */
  public static StoreFailure lasting(String message) {
    return new StoreFailure(false, message);
  }

  /** Whether a later attempt may succeed. */
  public boolean mayPass() {
    return mayPass;
  }
}
