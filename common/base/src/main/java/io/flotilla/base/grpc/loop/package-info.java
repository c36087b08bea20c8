/**
 * An event loop that also serves sockets.
 *
 * <pre>
 * NetworkLoop              the loop of a node or a client
 * ├ HalfCloseEpollHandler  keeps a half-closed socket in epoll
 * ├ HandoverLoop           moves a client's loop to a new thread
 * ├ BlockWatchdog          detects the blocked continuation that requires it
 * └ DeferredFuture         keeps continuations out of the loop's tasks
 * </pre>
 */
package io.flotilla.base.grpc.loop;
