/**
 * What a group of shards does with a committed command: rules over shard states and rows, and the
 * state machine that feeds them from the log.
 *
 * <pre>
 * KvMachine                              the state machine of a data group
 * ├ KvCommand, KvCommandCodec, KvResult  a command, its bytes, its result
 * ├ Prefetch, RowWalks, CommandQueue     load rows from files before the apply
 * ├ GroupRules, Limits                   dispatch commands; replicated limits
 * │ ├ ClientRules, OpId                  check ownership and recognise retries
 * │ │ ├ SessionRows, SessionRow, Answer  the recorded answers of sessions
 * │ │ └ ChangeRules, Change              change the row of one key
 * │ ├ ExpiryRules                        expires sessions
 * │ ├ MoveRules, Stamp, MoveSizes        the steps of a move, its id, its sizes
 * │ ├ ChangedKeys                        keys written during an export
 * │ └ PieceRules, PieceCursor            import pieces; the position reached
 * ├ ShardStates, ShardState, Phase       the state of each shard, without rows
 * │ └ CheckpointMeta, ShardStatus        that state in checkpoints and in reports
 * ├ ShardRows, StoreRows                 the rules' access to the store
 * ├ ShardReads, ScanPage                 read keys and pages
 * │ └ PieceBuilder, PieceCut             cut a shard into pieces for export
 * ├ PinnedGroup, ReplayedRows            a fixed state; rows changed after it
 * ├ EffectChain, ChainMarks, ChainPoint  hash of all effects, to compare replicas
 * ├ DigestRuns, DigestRun                hash of all rows, on request
 * │ └ DigestCursor, ShardSum             its position; its result for a shard
 * ├ DamageGuard                          stops the machine when the store is damaged
 * ├ ShardEvents, ShardListener           report changes of shard states
 * └ OperationListener                    observes the results of operations
 * MoveMessages                           move commands to wire messages and back
 * </pre>
 */
package io.flotilla.shardkv.group;
