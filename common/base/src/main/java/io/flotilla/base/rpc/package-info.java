/**
 * Calls, streams and frames between processes; the only hand-written home of gRPC.
 *
 * <pre>
 * (seams, also used in the simulator)
 * ├ Rpc, RpcStream                       call another process; a stream of frames
 * ├ RpcServer                            binds methods to handlers
 * │ ├ RpcHandler, StreamHandler          serve unary calls and streams
 * │ └ Call, RpcReply, RpcFailure         a request, its reply, its failure
 * ├ Wire                                 one-way frames between nodes
 * ├ LoopServer                           parses requests and serves them on a loop
 * ├ Replies                              a caller's callbacks and futures
 * └ GroupCalls, Leaders                  find and call the leader of a group
 * HostPort                               parses addresses
 * (gRPC)
 * ├ GrpcRpc                              the calling side
 * │ ├ Connections, Connection, ConnectTimeouts  one channel per address
 * │ ├ NameLookup, NameCache              resolve host names
 * │ ├ RelayProxy                         connects directly, or through a drill's relay
 * │ ├ SentMark                           whether a call may have left the process
 * │ └ ClientStream, ClosedStream         an opened stream; one that failed to open
 * ├ GrpcServerHost, ByteServices         a listening port and its services
 * │ └ UnaryMethod, ServerStream          serve one method or stream
 * ├ GrpcWire, WireLink                   the peer port; the queue for one peer
 * ├ NetworkLoop                          an event loop that also serves sockets
 * ├ BoundedStream                        bounds the unsent bytes of a stream
 * ├ ByteMethods, ByteMarshaller          methods whose messages are bytes
 * ├ FailureStatus                        failures to gRPC statuses and back
 * └ RpcLimits, WireLimits                size and count limits
 * </pre>
 */
package io.flotilla.base.rpc;
