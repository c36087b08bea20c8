package io.flotilla.deploy.storage;

import java.io.IOException;

/** The storage refuses a request or does not answer. The stored files may be intact. */
public final class StoreFailure extends IOException {
  private static final long serialVersionUID = 1;

  private final int exit;

  /** A failure that ends a command with {@code exit}. */
  public StoreFailure(int exit, String message) {
    super(message);
    this.exit = exit;
  }

  /** {@link Exit#UNAVAILABLE} if it may pass by itself, and {@link Exit#USAGE} for a refusal. */
  public int exit() {
    return exit;
  }
}
