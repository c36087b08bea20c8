/**
 * Carries a node's calls and streams around a dead link, by way of a third node. The code above
 * sees an ordinary {@code Rpc}. Raft's frames take no detour, because a group needs only a
 * majority.
 *
 * <pre>
 * Detours          the node's Rpc; sends each call along the route to its address
 * ├ Route          whether one address is called directly, and through which node if not
 * └ RoutedStream   a stream that ends when its route changes
 * Relay            the third node's side
 * └ RelayedStream  joins the caller's stream to the target's
 * </pre>
 */
package io.flotilla.raft.detour;
