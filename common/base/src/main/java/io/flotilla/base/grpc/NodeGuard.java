package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.DiscardingListener;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.SenderCheck;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.base.tls.CertificateNames;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.OptionalInt;
import javax.net.ssl.SSLSession;

/** Reserves methods for nodes, each under the id in its certificate. Only on ports with TLS. */
final class NodeGuard implements ServerInterceptor {
  private static final String NO_NODE = "this call needs a node certificate";

  private final Map<String, SenderCheck> reserved;

  NodeGuard(Map<String, SenderCheck> reserved) {
    this.reserved = Map.copyOf(reserved);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    SenderCheck check = reserved.get(call.getMethodDescriptor().getFullMethodName());
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    // A call without a session arrives only on a port that also accepts plaintext.
    if (check == null || session == null) {
      return next.startCall(call, headers);
    }
    OptionalInt node = CertificateNames.nodeOf(session);
    if (node.isEmpty()) {
      refuse(call, NO_NODE);
      return new ServerCall.Listener<>() {};
    }
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
        next.startCall(call, headers)) {
      private boolean isRefused;

      @Override
      public void onMessage(Q message) {
        if (isRefused) {
          return;
        }
        if (check.isFrom((ByteString) message, node.getAsInt())) {
          super.onMessage(message);
        } else {
          isRefused = true;
          refuse(call, otherNode(node.getAsInt()));
        }
      }

      @Override
      public void onHalfClose() {
        if (!isRefused) {
          super.onHalfClose();
        }
      }
    };
  }

  /** The same check for a stream that does not pass through gRPC. */
  StreamHandler around(String method, StreamHandler handler) {
    SenderCheck check = reserved.get(method);
    if (check == null) {
      return handler;
    }
    return stream -> {
      if (stream.access().equals(Access.FULL)) {
        return handler.accept(stream);
      }
      OptionalInt node = CertificateNames.nodeOf(stream.access().name());
      if (node.isEmpty()) {
        stream.fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, NO_NODE));
        return DiscardingListener.LISTENER;
      }
      return new Checked(stream, check, node.getAsInt(), handler.accept(stream));
    };
  }

  private static String otherNode(int node) {
    return "the certificate is of node " + node + ", but the message is not";
  }

  private static void refuse(ServerCall<?, ?> call, String reason) {
    call.close(
        Status.PERMISSION_DENIED.withDescription(reason),
        FailureStatus.trailers(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, reason)));
  }

  /** Ends a stream at its first message that is not from the node of its certificate. */
  private static final class Checked implements RpcStream.Listener {
    private final RpcStream stream;
    private final SenderCheck check;
    private final RpcStream.Listener listener;
    private final int node;

    Checked(RpcStream stream, SenderCheck check, int node, RpcStream.Listener listener) {
      this.stream = stream;
      this.check = check;
      this.listener = listener;
      this.node = node;
    }

    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      if (check.isFrom(frame, node)) {
        listener.onFrame(frame, taken);
        return;
      }
      taken.run();
      RpcFailure refusal = new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, otherNode(node));
      stream.fail(refusal);
      listener.onClosed(refusal);
    }

    @Override
    public void onReady() {
      listener.onReady();
    }

    @Override
    public void onClosed(RpcFailure reason) {
      listener.onClosed(reason);
    }
  }
}
