/**
 * Passes work between the threads of an application and the client's loop.
 *
 * <pre>
 * PendingLimit   bounds the calls and bytes that are under way
 * Inbox          carries an item to the loop, or refuses it after a close
 * PendingWork    starts operations through an inbox, and fails the running ones at a close
 * Futures        carries a result back, and a cancellation forth
 * ResourceFuture carries a result that must be closed, or releases it if nobody takes it
 * BusyRepeats    repeats the refused calls of a work with many keys, while that makes progress
 * GuardedLoop    stops at the first error, and can end the open calls without the loop
 * WriteGate      tells whoever ends the call of a function whether it may have written
 * TaskStack      tells a task from the one beneath it on the same thread
 * LastingLoop    takes leases, caches and watches to the next loop after a restart
 * </pre>
 */
package io.flotilla.client.handoff;
