package io.flotilla.base.rpc;

import com.google.errorprone.annotations.RestrictedApi;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;

/**
 * Calls to other processes: unary, or a bidirectional stream of frames.
 *
 * <p>Addresses are {@code host:port}. Methods are full gRPC names such as {@code
 * flotilla.v1.Kv/Get}. Only bytes cross this seam, so the simulator covers the codecs too.
 * Callbacks run on a transport thread and should hop to their loop at once. A request is sent at
 * most once, because only the caller knows whether a retry is safe.
 */
public interface Rpc {
  /** What the build says to any other caller. */
  String TYPED_CALLS = "Declare a Method, and send it with Caller or Retry.";

  /** The files that may send bytes: the call layer, transports, and the tools that test them. */
  String TRANSPORTS = ".*/io/flotilla/(base/(call|rpc|grpc|port|frames)|raft/detour|sim|bench)/.*";

  /** Sends {@code request}; {@code reply} is called exactly once. Any thread. */
  @RestrictedApi(explanation = TYPED_CALLS, allowedOnPath = TRANSPORTS)
  void ask(String address, String method, ByteString request, long timeoutNanos, RpcReply reply);

  /**
   * Like {@link #ask}, for a caller that has no other node to try: it waits for a connection that
   * is being made until its timeout. {@code ask} may fail as unsent sooner.
   */
  @RestrictedApi(explanation = TYPED_CALLS, allowedOnPath = TRANSPORTS)
  default void askWhenConnected(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    ask(address, method, request, timeoutNanos, reply);
  }

  /** Opens a stream of frames; it lives until either side closes it or the link breaks. */
  RpcStream open(String address, String method, RpcStream.Listener listener);

  /**
   * Looks up the nodes behind {@code address}. If its name has several, {@code then} gets an
   * address for each, such as {@code db:7101/10.0.0.5}. That connects to the IP address, and
   * verifies TLS against the name. Otherwise it gets the address itself, or none if the name does
   * not resolve.
   *
   * @return false if there is nothing to look up, so that {@code then} is not called
   */
  default boolean lookUp(String address, Consumer<List<String>> then) {
    return false;
  }

  /**
   * Whether a message to or from {@code address} is arriving slowly, or has just done so. Silence
   * then says nothing about the node, and a repeated request would only queue behind that message.
   * On the loop that uses the streams.
   */
  default boolean isCarrying(String address) {
    return false;
  }

  /**
   * A stream to {@code address} has been silent since this time of the loop, so later calls and
   * streams may need a new connection. On the loop that uses the streams.
   */
  default void suspect(String address, long silentSinceNanos) {}
}
