package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Who the caller of a connection is. As on the client port, a caller in plaintext has full access,
 * and one over TLS presents a certificate, a password or a token. Owned by the loop.
 */
final class Login {
  /** The name that libraries send if they were given only a secret. */
  static final ByteString DEFAULT_USER = ByteString.copyFromUtf8("default");

  private static final ByteString TOKEN_PREFIX = ByteString.copyFromUtf8("flt_");
  private static final int TOKEN_BYTES = 68;
  private static final Reply REQUIRED = new Reply.Failure("NOAUTH Authentication required.");
  private static final String WRONG =
      "WRONGPASS invalid username-password pair or user is disabled.";

  private final ByteStream stream;
  private final Logins logins;
  private Optional<Access> access = Optional.empty();
  private Reply refusal = REQUIRED;

  Login(ByteStream stream, Logins logins) {
    this.stream = stream;
    this.logins = logins;
  }

  /** The caller's rights; empty before a login. */
  Optional<Access> access() {
    return access;
  }

  /** The reply to a command before a login. */
  Reply refusal() {
    return refusal;
  }

  String address() {
    return stream.address();
  }

  /** The name that CLIENT LIST shows. */
  String user() {
    return access
        .map(Access::name)
        .filter(name -> !name.isEmpty())
        .map(name -> name.replaceFirst("^user:", ""))
        .orElseGet(DEFAULT_USER::toStringUtf8);
  }

  boolean isSameUser(Login other) {
    return access.map(Access::name).equals(other.access.map(Access::name));
  }

  boolean isPlaintext() {
    return stream.origin().isEmpty();
  }

  /** Returns to what the connection itself proves. */
  void reset(Runnable then) {
    access = isPlaintext() ? Optional.of(Access.FULL) : Optional.empty();
    refusal = REQUIRED;
    Optional<Origin> certified = stream.origin().filter(origin -> !origin.certificate().isEmpty());
    if (certified.isEmpty()) {
      then.run();
      return;
    }
    logIn(
        certified.get(),
        failure -> {
          failure.ifPresent(reason -> refusal = Failures.of(reason));
          then.run();
        });
  }

  /** Checks a password or token. A failure leaves the earlier login in force, as in Redis. */
  void authenticate(ByteString user, ByteString secret, Consumer<Reply> done) {
    if (isPlaintext()) {
      done.accept(
          user.equals(DEFAULT_USER)
              ? Reply.OK
              : new Reply.Failure("WRONGPASS users need TLS, and this connection has none"));
      return;
    }
    Origin origin = stream.origin().orElseThrow();
    logIn(
        new Origin(origin.address(), origin.certificate(), header(user, secret)),
        failure ->
            done.accept(
                failure
                    .map(reason ->
                        reason.isDenial() ? new Reply.Failure(WRONG) : Failures.of(reason))
                    .orElse(Reply.OK)));
  }

  private static String header(ByteString user, ByteString secret) {
    if (secret.size() == TOKEN_BYTES && secret.startsWith(TOKEN_PREFIX)) {
      return "Bearer " + secret.toStringUtf8();
    }
    ByteString pair = user.concat(ByteString.copyFromUtf8(":")).concat(secret);
    return "Basic " + Base64.getEncoder().encodeToString(pair.toByteArray());
  }

  private void logIn(Origin origin, Consumer<Optional<RpcFailure>> done) {
    logins.logIn(
        origin,
        granted -> {
          access = Optional.of(granted);
          stream.loggedIn();
          done.accept(Optional.empty());
        },
        failure -> done.accept(Optional.of(failure)));
  }
}
