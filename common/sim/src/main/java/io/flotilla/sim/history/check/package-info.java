/**
 * Judges a history: is there one order of all operations that explains every answer and respects
 * real time (Herlihy and Wing's linearizability), and did every append happen exactly once?
 *
 * <p>Keys are judged one by one (locality: a history is linearizable if each key's is). Each key
 * uses the cheapest exact algorithm: {@code AppendOrder} for append-only keys, {@code ValueChains}
 * if all written values differ, and {@code GeneralJobs} otherwise. The last two use {@code
 * JobSearch}, the search of Wing and Gong with Lowe's cache of dead ends.
 *
 * <pre>
 * LinearizabilityChecker, CheckBudget  checks a history; the bound on its work
 * ├ KeyHistory, KeyOp, Values          one key's operations and values
 * ├ KeyJudge, Decision                 chooses the method for a key; its result
 * │ ├ AppendOrder                      for keys with only appends and reads
 * │ ├ ValueChains                      for keys whose written values all differ
 * │ │ ├ ValueGraph, ValueWindows       writers, readers and lifetime of each value
 * │ │ └ Zones, KeyStates               chains as jobs; the states that matter
 * │ ├ GeneralJobs, KvModel             for all other keys; a correct store
 * │ └ JobSearch                        searches for a valid order
 * │   ├ Job, Mark, Transitions         a step, its time bounds, its effect
 * │   ├ EventList, OpenJobs            jobs that must happen; jobs that may
 * │   └ Choices, DeadEnds              what to try next; what has failed
 * ├ Explanation, Violation             the few operations that contradict each other
 * ├ Timeline                           their times as seconds and steps
 * └ Verdict, Outcome                   the result for the whole history
 * ExactlyOnce, AppendLedger            count lost and doubled appends
 * </pre>
 */
package io.flotilla.sim.history.check;
