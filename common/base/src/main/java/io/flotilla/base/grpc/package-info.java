/**
 * Implements the seams of {@code io.flotilla.base.rpc} over gRPC and Netty. The subpackage {@code
 * wire} uses {@code client} and {@code server}, and these run on {@code loop}. This package holds
 * what both sides share.
 *
 * <pre>
 * BoundedStream                bounds the unsent bytes of a stream
 * ByteMethods, ByteMarshaller  methods whose messages are bytes
 * FailureStatus                failures to gRPC statuses and back
 * RpcLimits                    size and count limits
 * </pre>
 */
package io.flotilla.base.grpc;
