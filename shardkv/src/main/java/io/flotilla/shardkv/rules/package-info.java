/**
 * The pure rules of a data group: the effect of each command on shard states and rows. An import
 * rule keeps loops, clocks, files and wire messages out of this package.
 *
 * <p>The rules share one package, because the methods that change a shard's state and keys are
 * package-private. So no code outside the log's commands can call them.
 *
 * <pre>
 * GroupRules, Limits                   dispatch commands; replicated limits
 * ├ KvCommand, KvResult                a command and its result
 * ├ ClientRules, OpId                  check ownership and recognise retries
 * │ ├ SessionRows, SessionRow, Answer  the recorded answers of sessions
 * │ └ ChangeRules                      applies a change to its key or lease
 * │   └ Change, Term, Now              each write with its rule; its lifetime and time
 * ├ RangeRules                         one step of a range delete
 * ├ KeyRules, KeyListener              read, write and remove keys; observe that
 * ├ LockRules, DecisionRules           a transaction at a participant, and at home
 * │ ├ BranchRules, NetWrites           check, fold and apply its writes
 * │ └ PartRules, TransactionRows       evaluate its parts; its locks and decisions
 * ├ ReapRules, ShardTime, Outage       remove what is due by the shard's time
 * ├ ProvisionalRules                   corrects deadlines from a clock that was ahead
 * │ └ ExpiryIndex, LeaseRows           rows by deadline and by lease; the leases
 * ├ ReservationRules, ReservedStep     give a shard to one writer; that writer's steps
 * │ ├ SortedRuns                       which of its writes have only new keys
 * │ └ ReservationRows, Reservation     who may write, and the writer's notes
 * │   └ StoredLineage                  the cluster's predecessors and successor
 * ├ SessionExpiryRules                 expires sessions
 * ├ MoveRules, Stamp, MoveSizes        the steps of a move, its id, its sizes
 * ├ ChangedKeys                        keys written during an export
 * └ PieceRules, PieceCursor            import pieces; the position reached
 * PieceBuilder, PieceCut               cut a shard into pieces for export
 * Renumbering                          new versions for uncommitted changes in a recovery
 * ShardStates, ShardState, Phase       the state of each shard, without rows
 * ├ CheckpointMeta, ShardStatus        that state in checkpoints and in reports
 * └ ShardListener                      observes its changes
 * ShardRows                            the rules' access to rows
 * </pre>
 */
package io.flotilla.shardkv.rules;
