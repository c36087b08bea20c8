/**
 * The threads and the network on which a client runs.
 *
 * <pre>
 * ClientSeams   the loop, network and randomness that all parts use
 * ClientHost    makes such seams, and makes them again after an error
 * JvmHost       does so with real threads and sockets
 * </pre>
 */
package io.flotilla.client.host;
