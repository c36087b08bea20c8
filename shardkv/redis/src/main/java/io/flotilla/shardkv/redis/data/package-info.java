/**
 * Turns the data commands of a connection into jobs. {@code DataCommands} is what all connections
 * of a node share.
 *
 * <p>A {@code ConnectionState} holds a connection's MULTI and WATCH. Its {@code CommandOrder}
 * decides when each job starts. That is a {@code PipelineOrder}, which keeps all its commands in
 * order, or a {@code PerKeyOrder}. A {@code LargeDelete} divides a DEL that is too large for one
 * job.
 *
 * <p>A blocking command is a {@code Waiter}, whose attempts are jobs. Between them it rests in the
 * {@code WaitLines}, which watch its keys.
 */
package io.flotilla.shardkv.redis.data;
