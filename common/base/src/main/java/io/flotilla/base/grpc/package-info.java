/**
 * Implements the seams of {@code io.flotilla.base.rpc} over gRPC and Netty. Only this package and
 * {@code base.tls} may import {@code io.grpc}.
 *
 * <pre>
 * GrpcRpc                       the calling side
 * ├ Connections, Connection     one channel per address
 * ├ Dial                        opens a stream of bytes beside that channel
 * ├ ConnectTimeouts             how long connecting may take
 * ├ ConnectWait                 sends or cancels the calls that wait for a connection
 * ├ NameLookup, NameCache       resolve host names
 * ├ RelayProxy                  connects directly, or through a drill's relay
 * ├ SendTracer                  whether a call may have left the process
 * └ ClientStream, ClosedStream  an opened stream; one that failed to open
 * GrpcServerHost, ByteServices  a listening port and its services
 * ├ NodeGuard                   reserves methods for node certificates
 * └ UnaryMethod, ServerStream   serve one method or stream
 * GrpcWire, WireLink            the peer port; the queue for one peer
 * SocketPort                    a listening port for streams of bytes
 * NetworkLoop                   an event loop that also serves sockets
 * ├ HalfCloseEpollHandler       keeps a half-closed socket in epoll
 * ├ HandoverLoop                moves a client's loop to a new thread
 * └ BlockWatchdog               detects the blocked continuation that requires it
 * BoundedStream                 bounds the unsent bytes of a stream
 * ByteMethods, ByteMarshaller   methods whose messages are bytes
 * FailureStatus                 failures to gRPC statuses and back
 * RpcLimits, WireLimits         size and count limits
 * </pre>
 */
package io.flotilla.base.grpc;
