/**
 * Decides which jobs share a commit, and at which node it runs.
 *
 * <p>{@code KeyQueues} gathers the jobs of one key from all connections. {@code Contention} has the
 * rule that places the jobs of contended keys. Those that run at another node are {@code
 * OutboundJobs} here and {@code InboundJobs} there, by way of the package {@code forward}.
 */
package io.flotilla.shardkv.redis.scheduling;
