/**
 * Serves client calls on a data node.
 *
 * <pre>
 * KvService                      binds the Kv service
 * ├ BatchConnection, Forwarding  one client's stream; relays its calls
 * ├ UnaryCalls, PlainScan        unary calls; scans of the whole cluster
 * ├ UnaryBatches                 many operations in one unary call
 * ├ PlainTransact                coordinates unary transactions
 * └ Operations, OpenGroup        admit calls to the local groups
 *   ├ PendingOperation, Caller   a call; the receiver of its outcome
 *   ├ Intake, Traffic            validate calls; count them
 *   ├ LevelGate                  refuses calls above the feature level
 *   ├ ShardGate, ParkedCalls     check ownership; hold calls during a move
 *   ├ Reads, Scans               serve gets and pages
 *   ├ Writes, WriteBrake         propose; slow writes during an export
 *   ├ LockQueues, KeyUses        hold writes that meet a lock
 *   ├ LockedReads                holds reads that meet a lock
 *   ├ TransactionIntake          validates the calls of transactions
 *   ├ TransactionAnswers         builds their outcomes
 *   ├ ExpiryGate, ExpiryWaits    remove due keys first; hold calls meanwhile
 *   ├ TimedCalls                 converts calls on lifetimes and leases
 *   ├ OperationStats             measures calls; reports each SlowOperation
 *   └ Answers, Refusals          build outcomes
 * TaskLimiter, Pace              limit concurrent tasks; limit a byte rate
 * </pre>
 */
package io.flotilla.shardkv.service;
