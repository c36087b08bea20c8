/**
 * The seams that carry bytes between processes, as calls, streams and frames. {@code
 * io.flotilla.base.grpc} is the real transport, and {@code io.flotilla.base.call} adds the types.
 *
 * <pre>
 * Rpc, RpcStream                carry bytes to another process; a stream of frames
 * ├ ForwardingRpc               changes only how streams are opened
 * ├ SlowTransferDetector        finds a message that arrives slowly
 * ├ TimeoutExtendingRpc         waits for such a message
 * ├ ReconnectingRpc             replaces connections that fall silent
 * ├ Distance                    what long links do to limits
 * ├ CongestionWindow            how much of a copy may be under way
 * └ AdaptiveBatchSize           how many bytes suit the rate of a link
 * RpcServer                     binds the names of methods to handlers of bytes
 * ├ RpcHandler, StreamHandler   serve unary calls and streams
 * ├ Call, RpcReply, RpcFailure  a request, its reply, its failure
 * ├ Access, Logins, Origin      who calls, and with which rights
 * ├ CallerMemory                the memory held for a connection
 * └ UserBuckets                 limits a rate for each user
 * Wire                          one-way frames between nodes
 * ByteStream                    a connection for a protocol with its own framing
 * SenderCheck                   whether a message is from a given node
 * HostPort                      parses addresses
 * </pre>
 */
package io.flotilla.base.rpc;
