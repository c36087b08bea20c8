/**
 * Sends a call to the leader of its shard, and retries it under one operation id until there is an
 * answer or the deadline has passed. It tells "did not happen" from "unknown".
 *
 * <pre>
 * Calls                     sends attempts, gives them up, and ends calls
 * ├ Refusals                decides what a node's refusal means
 * ├ Failover                holds and restarts calls while the client changes clusters
 * ├ TimeoutCauses           says why a call has timed out
 * ├ NearReads, Zone         send reads to a replica in the client's zone
 * ├ WitnessedReads          asks followers to confirm a leader's read
 * │ ├ WitnessChoice         which followers
 * │ └ WitnessRule           whether their answers prove it
 * ├ PendingCall, Attempt    a call, and one try of it
 * ├ DueHeap                 their timeouts
 * └ NodeStreams             one link for each node
 *   ├ Reachability          the addresses that work
 *   ├ NodeLink              replaces a stream that falls silent
 *   └ NodeStream            batches attempts into frames
 *     ├ FramePace           decides when to send a frame
 *     ├ AttemptTable        the attempts that were sent
 *     ├ Questions           the questions to its node as a witness
 *     └ Lane                tells queued attempts from lost ones
 * </pre>
 */
package io.flotilla.client.call;
