/**
 * Gives a node's replicas their turns and ticks. Owns the order of persisting, sending and
 * applying, but none of the rules of Raft.
 *
 * <pre>
 * TurnQueue                  replicas with work for the next turn
 * LoopTurn                   the order of send, persist and apply
 * └ PendingAcks              holds votes and acknowledgements until the fsync
 * Ticker, QuiescentReplicas  ticks; which replicas need none
 * </pre>
 */
package io.flotilla.raft.loop;
