/**
 * The limits of a port: on connections that have not logged in, and on the memory of all.
 *
 * <pre>
 * PortGuard             counts the connections of each address that have not logged in
 * ├ LoginLimits         its bounds
 * ├ InboundConnection   the bytes and the deadline of one connection
 * ├ KeepAlive           ends a connection whose peer has vanished
 * └ Rejection           why a connection was closed
 * PortBudget            bounds the number and the memory of all connections
 * ├ PortLimits          its bounds
 * ├ ConnectionMemory    counts unsent responses
 * └ CallMemory          counts open calls and their requests
 * ProtocolDetector      TLS or plaintext, by the first byte
 * HelloDetector         frames or gRPC, by the first bytes after that
 * PortNegotiator        puts these before gRPC's handlers
 * SocketStream          a socket as a stream of bytes
 * </pre>
 */
package io.flotilla.base.port;
