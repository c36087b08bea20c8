package io.flotilla.deploy.server.port;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpHandler;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.tls.CertificateNames;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.Secrets;
import io.flotilla.deploy.http.Exchange;
import io.flotilla.deploy.page.Responses;
import io.flotilla.shardctrler.users.BasicHeader;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides who may see the protected routes of the admin port. Any thread.
 *
 * <p>Metrics and health matter most when the node's loop is stalled or its users are stale. The
 * node cannot check a login then, so it admits the credentials that passed their last check.
 */
public final class AdminLogin {
  private static final Duration REMEMBERED = Duration.ofHours(1);
  private static final int REMEMBERED_MAX = 1_024;
  private static final long STALLED_AFTER_SECONDS = 2;
  private static final long CHECK_SECONDS_MAX = 20;
  private static final RpcFailure STALLED =
      new RpcFailure(Code.UNAVAILABLE, "this node cannot check credentials now");

  private final Tls tls;
  private final Logins logins;
  private final Supplier<CompletableFuture<Boolean>> isCurrent;
  private final Cache<ByteString, Boolean> admitted =
      CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).expireAfterWrite(REMEMBERED).build();

  /** Who may see a route. */
  enum Audience {
    USERS,
    ADMINS
  }

  /**
   * @param isCurrent asks the node's loop whether its users are current
   */
  AdminLogin(Tls tls, Logins logins, Supplier<CompletableFuture<Boolean>> isCurrent) {
    this.isCurrent = isCurrent;
    this.tls = tls;
    this.logins = logins;
  }

  /** Passes on {@code route}, or a handler that refuses the request. */
  void check(Exchange exchange, Audience audience, HttpHandler route, Consumer<HttpHandler> next) {
    CompletableFuture<Optional<RpcFailure>> verdict =
        tls.isRequired()
            ? decide(originOf(exchange), audience)
            : CompletableFuture.completedFuture(Optional.empty());
    var _ =
        verdict.thenAccept(refusal -> {
          if (refusal.isEmpty()) {
            exchange.connection().loggedIn();
          }
          next.accept(refusal.map(AdminLogin::refusing).orElse(route));
        });
  }

  /** Completes with the refusal, if any. */
  CompletableFuture<Optional<RpcFailure>> decide(Origin origin, Audience audience) {
    if (origin.authorization().isEmpty() && CertificateNames.isNode(origin.certificate())) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    ByteString key =
        Secrets.digest(audience + "\n" + origin.certificate() + "\n" + origin.authorization());
    if (admitted.getIfPresent(key) == null) {
      return logIn(origin, audience, key);
    }
    // A slow or failed login is no sign of an outage: a caller can cause it with wrong passwords.
    return isCurrent
        .get()
        .completeOnTimeout(false, STALLED_AFTER_SECONDS, TimeUnit.SECONDS)
        .thenCompose(canCheck ->
            canCheck
                ? logIn(origin, audience, key)
                : CompletableFuture.completedFuture(Optional.empty()));
  }

  private CompletableFuture<Optional<RpcFailure>> logIn(
      Origin origin, Audience audience, ByteString key) {
    CompletableFuture<Optional<RpcFailure>> checked = new CompletableFuture<>();
    Consumer<Optional<RpcFailure>> answer =
        refusal -> {
          if (refusal.isEmpty()) {
            admitted.put(key, true);
          } else if (refusal.get().isDenial()) {
            admitted.invalidate(key);
          }
          checked.complete(refusal);
        };
    logins.logIn(
        origin,
        access ->
            answer.accept(
                audience == Audience.ADMINS
                    ? access.check(Access.Role.ADMIN, ByteString.EMPTY)
                    : access.checkLogin()),
        failure -> answer.accept(Optional.of(failure)));
    return checked.completeOnTimeout(Optional.of(STALLED), CHECK_SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** The certificate is checked for each request, because a session may outlive it or its CA. */
  private Origin originOf(Exchange exchange) {
    InetSocketAddress from = exchange.getRemoteAddress();
    return new Origin(
        from.getHostString() + ":" + from.getPort(),
        exchange.session().filter(tls::trustsClient).map(CertificateNames::of).orElse(""),
        withBrowserToken(
            String.join(
                ",", exchange.getRequestHeaders().getOrDefault("Authorization", List.of()))));
  }

  /** A browser's dialog has only a name and a password. With an empty name, that is a token. */
  private static String withBrowserToken(String header) {
    return BasicHeader.pairOf(header)
        .map(ByteString::toStringUtf8)
        .filter(pair -> pair.startsWith(":"))
        .map(pair -> "Bearer " + pair.substring(1))
        .orElse(header);
  }

  private static HttpHandler refusing(RpcFailure failure) {
    return exchange -> {
      int status =
          failure.isDenial()
              ? HttpURLConnection.HTTP_FORBIDDEN
              : HttpURLConnection.HTTP_UNAVAILABLE;
      if (failure.code() == Code.UNAUTHENTICATED) {
        status = HttpURLConnection.HTTP_UNAUTHORIZED;
        exchange
            .getResponseHeaders()
            .set("WWW-Authenticate", "Basic realm=\"Flotilla\", charset=\"UTF-8\"");
      }
      Responses.line(exchange, status, failure.message());
    };
  }
}
