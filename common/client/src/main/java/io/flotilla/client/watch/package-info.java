/**
 * Watches. Applications use {@code WatchSpec}, {@code Watch}, {@code KeyChange} and {@code
 * WatchToken}; the other public classes are shared with the server.
 *
 * <p>All lasting state of a watch is here: one position for each shard. {@code Watchers} holds a
 * client's watches. {@code WatchStart} finds the first positions. A {@code Watcher} polls the
 * leaders that {@code Routes} names, over {@code PollLinks}, and gives the changes to a {@code
 * WatchSink} such as {@code BufferedWatch}. If a leader lacks a change, {@code HistorySearch} asks
 * the other nodes.
 */
package io.flotilla.client.watch;
