package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.SenderCheck;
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
      refuse(call, "this call needs a node certificate");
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
          refuse(
              call, "the certificate is of node " + node.getAsInt() + ", but the message is not");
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

  private static void refuse(ServerCall<?, ?> call, String reason) {
    call.close(
        Status.PERMISSION_DENIED.withDescription(reason),
        FailureStatus.trailers(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, reason)));
  }
}
