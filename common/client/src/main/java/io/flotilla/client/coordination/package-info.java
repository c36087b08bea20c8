/**
 * Locks, leader election, leases that renew themselves, and a cache of a prefix. {@link
 * io.flotilla.client.coordination.Coordination} starts them all. They use only the public calls of
 * a store, so the servers know nothing of them.
 *
 * <pre>
 * Coordination     the entry point
 * ├ KeptLease      renews a lease, and knows how long it is surely alive
 * ├ HeldLock       a lock or a leadership, with its fencing token
 * │ ├ LockQueue    the keys of one lock, in the order of their versions
 * │ ├ Contender    one process in that queue, from its entry to its end
 * │ └ Turnstile    lets a client's contenders join a few at a time
 * ├ PrefixCache    a copy of a prefix
 * │ ├ CacheLoader  scans and watches for it
 * │ └ CatchUps     the callers that wait until it has their writes
 * └ Tasks          runs their steps on the loop, and ends them with the client
 * </pre>
 */
package io.flotilla.client.coordination;
