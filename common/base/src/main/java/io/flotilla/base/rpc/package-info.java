/**
 * The seams for calls, streams and frames between processes, and the typed calls above them. This
 * code runs in the simulator; {@code io.flotilla.base.grpc} is the real transport.
 *
 * <pre>
 * Method, Right                 a call's name, its messages, and who may make it
 * ├ InternalApi                 declares the internal methods
 * ├ Caller, LocalCaller         send a request once: to one or all other nodes, or to this one
 * ├ Retry                       sends it until a deadline, to Endpoints in turn
 * │ └ Backoff                   the pauses; also repeats any attempt until its scope closes
 * ├ GroupCalls, Leaders         send it once to each member of a group, to find the leader
 * └ LoopServer, Reply           serve it on a loop
 * Rpc, RpcStream                carry bytes to another process; a stream of frames
 * ├ ForwardingRpc               changes only how streams are opened
 * ├ TimeoutExtendingRpc, Trickle         wait for a message that arrives slowly
 * └ Portion                     how many bytes suit the rate of a link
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
 * NodeMessages                  the address of a node in internal messages
 * </pre>
 */
package io.flotilla.base.rpc;
