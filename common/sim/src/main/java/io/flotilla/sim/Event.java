package io.flotilla.sim;

/** An action at one instant of virtual time. It belongs to one process run, or to no node. */
class Event {
  final long timeNanos;
  final long sequence;
  final ProcessRun life;
  final String label;
  final long digest;
  private final Runnable action;

  Event(
      long timeNanos, long sequence, ProcessRun life, String label, long digest, Runnable action) {
    this.timeNanos = timeNanos;
    this.sequence = sequence;
    this.life = life;
    this.label = label;
    this.digest = digest;
    this.action = action;
  }

  /** Whether the event is cancelled. */
  boolean isOff() {
    return !life.isAlive();
  }

  void happen() {
    action.run();
  }

  /** Orders by time, then by scheduling order, so that a run is deterministic. */
  static int compare(Event one, Event other) {
    int byTime = Long.compare(one.timeNanos, other.timeNanos);
    return byTime != 0 ? byTime : Long.compare(one.sequence, other.sequence);
  }
}
