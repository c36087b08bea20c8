/**
 * The calling side of gRPC.
 *
 * <pre>
 * GrpcRpc                       sends calls and opens streams
 * ├ Connections, Connection     one channel per address
 * ├ Dial                        opens a stream of bytes beside that channel
 * ├ ConnectTimeouts             how long connecting may take
 * ├ ConnectWait                 sends or cancels the calls that wait for a connection
 * ├ NameLookup, NameCache       resolve host names
 * ├ RelayProxy                  connects directly, or through a drill's relay
 * ├ SendTracer                  whether a call may have left the process
 * ├ SlowAnswers                 the addresses from which a message arrives slowly
 * └ ClientStream, ClosedStream  an opened stream; one that failed to open
 * </pre>
 */
package io.flotilla.base.grpc.client;
