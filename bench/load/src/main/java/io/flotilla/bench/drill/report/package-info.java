/**
 * Computes the cost and the verdict of a drill from its requests and its history, and reports them.
 *
 * <pre>
 * DrillReport, TestCase             the result; one of its steps or checks
 * ├ Analysis, OperationTiming       what the clients saw; one of their calls
 * ├ Blame                           which step has caused a pause or a failure
 * ├ Cost, Pause, Budgets            counts and latencies; the wait for a shard; their limits
 * ├ Trend                           whether a resource of the servers keeps growing
 * └ WriteAudit                      lost and duplicated writes
 * CostMeter, TimingFile             the cost so far, for an abort; its record of the requests
 * PauseTracker                      the rule for pauses, for both of them
 * ReportPage, ReportJson, JunitXml  the result for people, programs and build servers
 * </pre>
 */
package io.flotilla.bench.drill.report;
