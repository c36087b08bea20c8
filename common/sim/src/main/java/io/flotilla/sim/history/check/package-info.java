/**
 * Judges a history: is there one order of all operations that explains every answer and respects
 * real time (Herlihy and Wing's linearizability), and did every append happen exactly once?
 *
 * <p>Keys are judged one by one (locality: a history is linearizable if each key's is). A key goes
 * the cheapest exact road: append-only keys by the order their reads show ({@code AppendOrder}),
 * keys whose written values are all different by chains of values ({@code ValueChains}), whatever
 * is left by search over single operations ({@code PlainJobs}). Both latter end in one search, that
 * of Wing and Gong with Lowe's memory of dead ends ({@code JobSearch}).
 *
 * <pre>
 * LinearizabilityChecker, CheckBudget  checks a history; the bound on its work
 * ├ KeyHistory, KeyOp, Values          one key's operations and values
 * ├ KeyJudge, Decision                 chooses the method for a key; its result
 * │ ├ AppendOrder                      for keys with only appends and reads
 * │ ├ ValueChains                      for keys whose written values all differ
 * │ │ ├ ValueGraph, ValueWindows       writers, readers and lifetime of each value
 * │ │ └ Zones, KeyStates               chains as jobs; the states that matter
 * │ ├ PlainJobs, KvModel               for all other keys; a correct store
 * │ └ JobSearch                        searches for a valid order
 * │   ├ Job, Mark, Transitions         a step, its time bounds, its effect
 * │   ├ EventList, OpenJobs            jobs that must happen; jobs that may
 * │   └ Choices, DeadEnds              what to try next; what has failed
 * ├ Explanation, Violation             the few operations that contradict each other
 * └ Verdict, Outcome                   the result for the whole history
 * ExactlyOnce, AppendLedger            count lost and doubled appends
 * </pre>
 */
package io.flotilla.sim.history.check;
