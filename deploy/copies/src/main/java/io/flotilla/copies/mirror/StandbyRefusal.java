package io.flotilla.copies.mirror;

/** Why a cluster cannot be mirrored to or promoted. Trying again does not help. */
public final class StandbyRefusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  StandbyRefusal(String message) {
    super(message);
  }
}
