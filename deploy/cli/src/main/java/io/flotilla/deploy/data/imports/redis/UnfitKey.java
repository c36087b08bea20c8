package io.flotilla.deploy.data.imports.redis;

/** Ends the reading of a key that cannot be copied. The message is the reason. */
final class UnfitKey extends RuntimeException {
  private static final long serialVersionUID = 1;

  UnfitKey(String reason) {
    super(reason);
  }
}
