/**
 * What a port does with a connection until it has logged in.
 *
 * <pre>
 * PortGuard             counts the connections of each address that have not logged in
 * ├ LoginLimits         its bounds
 * ├ InboundConnection   the bytes and the deadline of one connection
 * └ Rejection           why a connection was closed
 * ProtocolDetector      TLS or plaintext, by the first byte
 * PortNegotiator        puts both before gRPC's handlers
 * </pre>
 */
package io.flotilla.base.port;
