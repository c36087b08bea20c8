/**
 * The pure rules of a data group: the effect of each {@code command} on the {@code state} and the
 * rows of its shards. An import rule keeps loops, clocks, files and wire messages out of these
 * three packages.
 *
 * <p>The rules share one package, because the methods that change a shard's state and keys are
 * package-private. So no code outside the log's commands can call them.
 *
 * <pre>
 * GroupRules                      dispatches commands
 * ├ ClientRules                   checks ownership and recognises retries
 * │ ├ SessionRows, SessionRow     the recorded answers of sessions
 * │ └ ChangeRules                 applies a change to its key or lease
 * ├ RangeRules                    one step of a range delete
 * ├ KeyRules, KeyListener         read, write and remove keys; observe that
 * │ └ PreviousValues              the keys whose old values an observer gets
 * ├ LockRules, DecisionRules      a transaction at a participant, and at home
 * │ ├ BranchRules, NetWrites      check, fold and apply its writes
 * │ ├ PartRules                   evaluates its parts
 * │ └ TransactionRows, LockIndex  its locks and decisions; the locks by key
 * ├ ReapRules                     removes what is due by the shard's time
 * ├ ProvisionalRules              corrects deadlines from a clock that was ahead
 * │ └ ExpiryIndex, LeaseRows      rows by deadline and by lease; the leases
 * ├ ReservationRules              gives a shard to one writer, and applies its steps
 * │ ├ SortedRuns                  which of its writes have only new keys
 * │ └ ReservationRows             who may write, and the writer's notes
 * ├ SessionExpiryRules            expires sessions
 * ├ MoveRules, MoveSizes          the steps of a move, and its sizes
 * ├ ChangedKeys                   keys written during an export
 * └ PieceRules                    imports pieces
 * PieceBuilder, PieceCut          cut a shard into pieces for export
 * Renumbering                     new versions for uncommitted changes in a recovery
 * ShardStates, CheckpointMeta     the states of all shards; their fields in a checkpoint
 * ShardRows                       the rules' access to rows
 * </pre>
 */
package io.flotilla.shardkv.rules;
