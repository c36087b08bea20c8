/**
 * The seams for calls, streams and frames between processes. This code runs in the simulator;
 * {@code io.flotilla.base.grpc} is the real transport.
 *
 * <pre>
 * Rpc, RpcStream                call another process; a stream of frames
 * ├ ForwardingRpc               changes only how streams are opened
 * ├ Replies                     a caller's callbacks and futures
 * ├ Backoff                     delays between attempts
 * └ GroupCalls, Leaders         find and call the leader of a group
 * RpcServer                     binds methods to handlers
 * ├ RpcHandler, StreamHandler   serve unary calls and streams
 * ├ Call, RpcReply, RpcFailure  a request, its reply, its failure
 * ├ CallerMemory                the memory held for a connection
 * ├ UserBuckets                 limits a rate for each user
 * └ LoopServer                  serves calls on a loop
 * Wire                          one-way frames between nodes
 * ByteStream                    a connection for a protocol with its own framing
 * SenderCheck                   whether a message is from a given node
 * HostPort                      parses addresses
 * </pre>
 */
package io.flotilla.base.rpc;
