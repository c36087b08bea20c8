package io.flotilla.sim.history.check;

/**
 * The effects of jobs on the state of a key. A job's type is its transition function. Jobs of one
 * type differ only in their times, so the search can always take the most urgent first.
 */
interface Transitions {
  /** The job cannot take effect in this state. */
  int REFUSED = -1;

  /** No type. */
  int NONE = -1;

  /** The state after a job of {@code type} takes effect in {@code state}, or {@link #REFUSED}. */
  int step(int state, int type);

  /** True if jobs of this type never change any state. */
  boolean isPure(int type);

  /**
   * Whether jobs of this type only need the key to differ from some value. They may happen inside
   * another job whose resulting state they fit.
   */
  boolean fitsWithin(int type);

  /** How many types there are; types are 0 up to this. */
  int typeCount();

  /**
   * The only type of job that may end {@code state}, because a certain job needs this state and the
   * state never comes back; {@link #NONE} if any may.
   */
  int onlyExit(int state);
}
