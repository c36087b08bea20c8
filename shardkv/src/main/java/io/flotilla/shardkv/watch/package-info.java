/**
 * Serves watches and feeds. Nothing here is replicated: every replica derives the same changes from
 * its log, and the client holds the positions.
 *
 * <ul>
 *   <li>History: a {@code WatchedReplica} appends each change to the node's {@code History}, whose
 *       bytes are in {@code HistoryPage}s. A {@code Segment} indexes a run of one shard's changes,
 *       which wait in {@code UnindexedChanges} until somebody asks.
 *   <li>Polls: {@code PollConnection} receives a {@code Poll}, {@code Polls} decides what to do
 *       with it, and {@code HistoryRead} builds the response. Without a change it waits in a {@code
 *       Topic}. {@code DiskPolls} serves it from {@code shardkv/history} if memory lacks its
 *       changes. {@code PollEras} refuses a position of another history.
 *   <li>{@code WatchService} binds the methods and keeps time. {@code LeaderProbe} detects a
 *       cut-off leader, and {@code PlainWatch} and {@code PlainFeed} run the client's code for a
 *       plain gRPC caller, each on a {@code PlainStream}.
 * </ul>
 */
package io.flotilla.shardkv.watch;
