package io.flotilla.base.grpc;

import io.flotilla.base.port.InboundConnection;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Starts a call over TLS only after its caller has logged in. No message is requested before that.
 * The port must run on the loop of the {@link Logins}.
 */
final class LoginGuard implements ServerInterceptor {
  /** The caller's rights, while a call starts and in its listener. */
  static final Context.Key<Access> ACCESS = Context.keyWithDefault("flotilla-access", Access.FULL);

  /** The common name of the caller's certificate, set once per TLS connection. */
  static final Attributes.Key<String> CERTIFICATE = Attributes.Key.create("flotilla-certificate");

  private final Logins logins;

  LoginGuard(Logins logins) {
    this.logins = logins;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Attributes connection = call.getAttributes();
    // A call without a session arrives only on a port that also accepts plaintext.
    if (connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null) {
      return next.startCall(call, headers);
    }
    // Several headers are joined as in HTTP, and are then malformed.
    Iterable<String> given = headers.getAll(GrpcRpc.AUTHORIZATION);
    // Probes and load balancers have no user. The limits before a login still apply to them.
    if (given == null
        && HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    Origin origin =
        new Origin(
            String.valueOf(connection.get(UnaryMethod.CALLER)),
            Objects.requireNonNull(connection.get(CERTIFICATE)),
            given == null ? "" : String.join(",", given));
    Waiting<Q, A> waiting = new Waiting<>(call, headers, next);
    logins.logIn(origin, waiting::accepted, waiting::refused);
    return waiting;
  }

  /** Keeps the events of a call until its login is decided. */
  private static final class Waiting<Q, A> extends ForwardingServerCallListener<Q> {
    private final ServerCall<Q, A> call;
    private final Metadata headers;
    private final ServerCallHandler<Q, A> next;
    private final Context context = Context.current();
    private final List<Runnable> missed = new ArrayList<>();
    private ServerCall.Listener<Q> listener =
        new ServerCall.Listener<>() {
          @Override
          public void onMessage(Q message) {
            missed.add(() -> listener.onMessage(message));
          }

          @Override
          public void onHalfClose() {
            missed.add(() -> listener.onHalfClose());
          }

          @Override
          public void onReady() {
            missed.add(() -> listener.onReady());
          }

          @Override
          public void onCancel() {
            missed.add(() -> listener.onCancel());
          }
        };

    Waiting(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      this.call = call;
      this.headers = headers;
      this.next = next;
    }

    @Override
    protected ServerCall.Listener<Q> delegate() {
      return listener;
    }

    void accepted(Access access) {
      Objects.requireNonNull(call.getAttributes().get(InboundConnection.KEY)).loggedIn();
      if (!call.isCancelled()) {
        listener = Contexts.interceptCall(context.withValue(ACCESS, access), call, headers, next);
        missed.forEach(Runnable::run);
        missed.clear();
      }
    }

    void refused(RpcFailure failure) {
      call.close(FailureStatus.status(failure), FailureStatus.trailers(failure));
    }
  }
}
