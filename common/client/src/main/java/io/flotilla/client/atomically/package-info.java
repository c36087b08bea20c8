/**
 * Runs the function of {@code KeyValueStore.atomically} until its writes commit. It uses only the
 * public calls of a store, so the client, the fake and wrappers share it.
 *
 * <pre>
 * OptimisticTransaction   runs the function, and commits if its reads are still current
 * ├ RunKeys, RunRead      the reads and writes of one run; one of its reads
 * │ ├ KeyWrites, RunScan  the writes of one key; a page with those writes
 * │ ├ ReadChecks          holds answers back until they agree, for consistent reads
 * │ └ StoredReads         the answers of the store, which the commit compares
 * │   ├ QuietKeys         finds the gets that the last check holds for too
 * │   ├ RunRanges         checks the pages without a tag, through a RangeStore
 * │   └ ScannedPage       compares the keys of overlapping pages once
 * ├ RunStages             the stages that a run waits for
 * ├ AfterCommit           the reports and actions that a run has asked for
 * ├ KeyPriorities         gives a run priority after conflicts
 * ├ RangePriority         does so on ranges without a tag
 * └ ConflictBackoff       delays runs on a client's loop
 * JoinedTransaction       runs a function as a part of the run that has called it
 * └ CurrentRun            knows that run
 * StrayCall               refuses a call that would pass a run by
 * ReceiptScope            tells which store an idempotency key belongs to
 * </pre>
 */
package io.flotilla.client.atomically;
