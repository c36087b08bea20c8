/**
 * A client call while it runs on this node, and what is measured of it.
 *
 * <pre>
 * PendingOperation  one call
 * ├ Caller, Sender  the receiver of its outcome; whose turn it uses
 * └ Admission       takes it through the gates again
 * OperationStats    measures calls, and reports each SlowOperation
 * Traffic           counts calls by shard
 * </pre>
 */
package io.flotilla.shardkv.service.call;
