/**
 * Admission control. A gate lets a call pass, refuses it, or holds it. {@code Operations} has their
 * order.
 *
 * <pre>
 * ClusterGate           refuses calls while the cluster is unborn, closed or out of date
 * ShardGate             checks ownership, and holds calls during a move
 * AppendGate            refuses transactions whose appends would store too much
 * WriteThrottle         slows writes that outpace the files
 * SpaceGate, Shortages  refuse new data above a quota
 * └ LockMemory          bounds the locks of large transactions by the heap
 * ExpiryGate            removes due keys first, and holds calls meanwhile
 * └ Deadlines           tells due keys from those that a lock keeps alive
 * </pre>
 */
package io.flotilla.shardkv.service.gate;
