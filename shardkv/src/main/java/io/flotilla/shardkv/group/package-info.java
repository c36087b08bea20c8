/**
 * The state machine of a data group. It connects the Raft log and the store to {@code
 * shardkv.rules} and {@code shardkv.digest}.
 *
 * <pre>
 * KvMachine                           applies committed entries
 * ├ KvCommandCodec, MoveMessages      commands as log bytes and wire messages
 * │ └ ChangeCodec, ExpiryCodec        the changes of a key; the commands with a time
 * ├ Prefetch, RowWalks, CommandQueue  load rows from files before the apply
 * │ └ PreviousRows                    finds those whose old values the history keeps
 * ├ StoreRows                         the store as the rules see it
 * ├ TalliedRows                       tells the store how much of it is live
 * ├ ShardReads, ScanPage              read keys, pages and pieces
 * ├ ServedShards                      the shards that a scan covers
 * ├ PinnedGroup, ReplayedRows         a fixed state; rows changed after it
 * ├ DamageGuard                       stops the machine when the store is damaged
 * └ MachineListeners                  those who observe the machine
 *   └ ShardEvents, OperationListener  report shard changes and applied operations
 * </pre>
 */
package io.flotilla.shardkv.group;
