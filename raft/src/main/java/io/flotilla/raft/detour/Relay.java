package io.flotilla.raft.detour;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.RelayRequest;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Passes calls and streams of one node on to another. It sends each once and directly, and only to
 * a node of its cluster. The limits of the caller's connection bound what it holds. Owned by the
 * loop.
 */
public final class Relay {
  /** The method for a unary call. */
  public static final String CALL = InternalApi.Relay.CALL.name();

  /** The method for a stream, whose first frame names its target. */
  public static final String STREAM = InternalApi.Relay.STREAM.name();

  private static final Pattern METHOD = Pattern.compile("flotilla\\.[\\w.]{1,64}/\\w{1,64}");

  private final EventLoop loop;
  private final Rpc direct;
  private final Supplier<SortedSet<String>> others;

  /**
   * @param others the client addresses of the other nodes; called on the loop
   */
  public Relay(EventLoop loop, Rpc direct, Supplier<SortedSet<String>> others) {
    this.loop = loop;
    this.direct = direct;
    this.others = others;
  }

  /** Binds both methods. */
  public void bind(RpcServer server) {
    new LoopServer(loop, server).bind(InternalApi.Relay.CALL, this::pass);
    server.bindStream(STREAM, stream -> new RelayedStream(loop, direct, this::refusalOf, stream));
  }

  static ByteString envelope(String address, String method, ByteString request) {
    return RelayRequest.newBuilder()
        .setAddress(address)
        .setMethod(method)
        .setRequest(request)
        .build()
        .toByteString();
  }

  /** The response is that of the inner method, so it passes unread. */
  private void pass(RelayRequest envelope, Reply<?> reply) {
    Optional<RpcFailure> refusal = refusalOf(envelope);
    if (refusal.isPresent()) {
      reply.fail(refusal.get());
    } else {
      direct.ask(
          envelope.getAddress(),
          envelope.getMethod(),
          envelope.getRequest(),
          reply.call().remainingNanos(),
          RpcReply.of(reply.bytes()::answer, reply::fail));
    }
  }

  private Optional<RpcFailure> refusalOf(RelayRequest envelope) {
    String method = envelope.getMethod();
    if (method.equals(CALL) || method.equals(STREAM) || !METHOD.matcher(method).matches()) {
      return Optional.of(
          new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "this method cannot be passed on"));
    }
    return others.get().contains(envelope.getAddress())
        ? Optional.empty()
        : Optional.of(
            new RpcFailure(RpcFailure.Code.UNAVAILABLE, "no known node has this address"));
  }
}
