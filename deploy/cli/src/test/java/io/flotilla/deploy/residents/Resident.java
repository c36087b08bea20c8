package io.flotilla.deploy.residents;

/** A small application that uses one feature. It works in rounds, and judges its own promise. */
sealed interface Resident permits MapResident, Indexes, Versions, Locks, Receipts {
  /** Starts with a new client, as after a restart. It still knows what it has done. */
  default void open(Home home) {}

  /** Does the work of a round. The backup, if any, is taken after the first. */
  void work(Home home, int round);

  /** Notes that a copy of the cluster holds the present state. */
  default void noteSaved() {}

  /** Notes that somebody has deleted all keys. */
  default void noteFlushed() {}

  /** Checks what must hold even in the middle of an event. It only reads. */
  default void inspect(Home home) {}

  /**
   * Says what has become of its state, and carries on from there as its manual page says.
   *
   * @throws AssertionError if its promise is broken
   */
  Fate judge(Home home);
}
