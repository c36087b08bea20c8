/**
 * The clients of a drill, and the history that they record. Nothing here knows what a drill does to
 * the cluster.
 *
 * <pre>
 * RecordedLoad                   clients that read and write all the time
 * ├ RecordedClient, GrowingKeys  one of them; the keys for its appends
 * ├ LoadExtras                   what a plan adds to them
 * ├ Request                      the kind and times of one request
 * ├ OpenLoop, Backlog            a fixed rate; how far it is behind
 * ├ PaddedValues                 large values with short names
 * ├ StepMeter, StepCost          what a step of the drill costs them
 * ├ StepOutcome                  how a step has ended
 * ├ FinalReads                   reads every key at the end
 * └ HistoryFile                  writes the history while it grows
 * HistoryCheck, Judgement        checks it for linearizability; the result
 * </pre>
 */
package io.flotilla.bench.drill.history;
