/**
 * Brings a controller call from any node to the leader, and the shard map back.
 *
 * <pre>
 * ControllerRouter                       serves or forwards each call
 * ├ ControllerBackend                    the local replica, which serves it while it leads
 * ├ ControllerForwarder, ForwardedReply  one hop to the leader, and back
 * └ WatchRelay, WatchStream              share one long poll; stream maps to a client
 * MapWatchers, MapFeed                   long polls for a newer map; their responses
 * Failures                               the errors of controller calls
 * </pre>
 */
package io.flotilla.shardctrler.routing;
