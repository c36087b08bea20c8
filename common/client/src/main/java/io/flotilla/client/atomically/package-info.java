/**
 * Runs the function of {@code KeyValueStore.atomically} until its writes commit. It uses only the
 * public calls of a store, so the client, the fake and wrappers share it.
 *
 * <pre>
 * OptimisticTransaction   runs the function, and commits if its reads are still current
 * ├ RunKeys, RunRead      the reads and writes of one run; one of its reads
 * │ └ KeyWrites, RunScan  the writes of one key; a page with those writes
 * ├ RunStages             the stages that a run waits for
 * ├ KeyPriorities         gives a run priority after conflicts
 * └ ConflictBackoff       delays runs on a client's loop
 * </pre>
 */
package io.flotilla.client.atomically;
