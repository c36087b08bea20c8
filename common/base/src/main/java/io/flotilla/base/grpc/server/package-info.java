/**
 * The listening side of gRPC.
 *
 * <pre>
 * GrpcServerHost, ByteServices  a listening port and its services
 * ├ LoginGuard                  starts a call only after its caller has logged in
 * ├ NodeGuard                   reserves methods for node certificates
 * └ UnaryMethod, ServerStream   serve one method or stream
 * SocketPort                    a listening port for streams of bytes
 * </pre>
 */
package io.flotilla.base.grpc.server;
