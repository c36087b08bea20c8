package io.flotilla.sim.history.check;

/**
 * The result for one key.
 *
 * @param outcome the verdict
 * @param reason one sentence for a violation; otherwise empty
 */
record Decision(Outcome outcome, String reason) {
  static final Decision LINEARIZABLE = new Decision(Outcome.LINEARIZABLE, "");
  static final Decision UNDECIDED = new Decision(Outcome.UNDECIDED, "");

  static Decision violation(String reason) {
    return new Decision(Outcome.VIOLATION, reason);
  }

  static Decision ofSearch(Outcome outcome) {
    return switch (outcome) {
      case LINEARIZABLE -> LINEARIZABLE;
      case UNDECIDED -> UNDECIDED;
      case VIOLATION -> violation("no order of the operations explains what they answered");
    };
  }

  boolean isViolation() {
    return outcome == Outcome.VIOLATION;
  }
}
