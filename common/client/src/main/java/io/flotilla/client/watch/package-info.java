/**
 * Follows the changes of a key or a prefix.
 *
 * <pre>{@code
 * try (Watch watch = store.watch(WatchSpec.prefix(ByteString.copyFromUtf8("job/"))).join()) {
 *   while (true) {
 *     watch.next().join().forEach(change -> System.out.println(change.key().toStringUtf8()));
 *   }
 * }
 * }</pre>
 *
 * <p>A {@link WatchSpec} says what to watch and where to start. The {@link Watch} returns each
 * {@link KeyChange} once. Store a {@link WatchToken} to resume after a restart. On request, a
 * change also has the {@link Previous} value of its key.
 */
package io.flotilla.client.watch;

// The map for contributors. All lasting state of a watch is here: one position for each shard.
// Watchers holds the watches of a client or node. WatchStart finds the first Positions. A Watcher
// polls the leaders that Routes names, over PollLinks, and gives the changes to a WatchSink such as
// delivery/BufferedWatch. If a leader lacks a change, HistorySearch asks the other nodes.
// ChangeCheck runs a Watcher between two positions, for the WATCH command of the Redis port, and
// LateVersion one that finds the version that a transaction has given a key. WatchMemory shares the
// memory for watches and polls among users.
