/**
 * Keeps the changes that a node has applied on its disk, for feeds and watches. It is no replicated
 * state: each node has its own, and a reader asks other nodes for what one lacks.
 *
 * <ul>
 *   <li>On the loop, {@code DiskHistory} gathers changes into {@code StoredRun}s, and its {@code
 *       Catalog} knows the {@code Extent}s of all files.
 *   <li>On the file loop, {@code HistoryFiles} appends {@code Block}s to the newest {@code
 *       HistoryFile}, and deletes the oldest ones to stay within the {@code HistoryLimits}.
 *   <li>On the read loop, {@code DiskRead} fetches and verifies the runs for one poll.
 * </ul>
 */
package io.flotilla.shardkv.history;
