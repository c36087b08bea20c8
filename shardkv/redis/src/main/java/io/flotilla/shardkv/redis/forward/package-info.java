/**
 * Runs the commands on contended keys at the node that leads them, so that they share commits
 * instead of conflicting. Each still counts once if that node dies.
 *
 * <p>A <i>batch</i> is some jobs of one connection, which the messages call a run. It is an {@code
 * OutboundBatch} at its <i>origin</i>, whose {@code Hosts} sends it, and an {@code InboundBatch} at
 * its <i>host</i>, where it belongs to a {@code ForwardingSession}. A {@code Link} carries its
 * steps, and {@code ReplyCodec} converts its replies.
 *
 * <pre>
 * origin                      host                          shard
 *   start ──────────────────> reads, and runs the jobs
 *         <────────────────── offer: replies and an id
 *   accept ─────────────────> commits under the id ───────> records the outcome
 *         <────────────────── answer
 *   end ────────────────────> releases the id
 * </pre>
 *
 * <p>The host writes nothing without an accepted {@code Offer}. So an origin can take back a batch
 * at any time. If it has accepted an offer, it first asks the shard for the outcome, which also
 * forbids a later commit under that id. It then has either the replies or jobs without effect.
 * Whatever goes wrong at the host, the origin thus runs the rest itself, and finds the error
 * itself.
 */
package io.flotilla.shardkv.redis.forward;
