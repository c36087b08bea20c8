/**
 * Typed calls, which are sent and served through the seams of {@code io.flotilla.base.rpc}.
 *
 * <pre>
 * Method, Right              a call's name, its messages, and who may make it
 * ├ InternalApi              declares the internal methods
 * ├ Caller, LocalCaller      send a request once: to one or all other nodes, or to this one
 * ├ Retry                    sends it until a deadline, to Endpoints in turn
 * │ └ Backoff                the pauses; also repeats any attempt until its scope closes
 * ├ GroupCalls, LeaderCache  send it once to each member of a group, to find the leader
 * └ LoopServer, Reply        serve it on a loop
 * NodeMessages               the address of a node in internal messages
 * </pre>
 */
package io.flotilla.base.call;
