package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.tls.CertificateNames;
import io.flotilla.client.Secrets;
import io.flotilla.shardctrler.users.Login.Credential;
import io.flotilla.v1.PasswordHash;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Finds the user of a certificate, password or token. A header takes precedence over a certificate.
 */
public final class Authenticator implements Logins {
  private static final String MALFORMED =
      "the authorization header is neither 'Basic' with NAME:PASSWORD in Base64 nor 'Bearer' with a token";

  private final EventLoop loop;
  private final LocalUsers users;
  private final PasswordChecks passwords;
  private final RequestRates rates;
  private final LongSupplier epochMillis;
  private final Meter meter;

  /**
   * @param epochMillis the wall clock by which tokens expire
   */
  public Authenticator(
      EventLoop loop,
      LocalUsers users,
      PasswordChecks passwords,
      RequestRates rates,
      LongSupplier epochMillis,
      Meter meter) {
    this.loop = loop;
    this.users = users;
    this.passwords = passwords;
    this.rates = rates;
    this.epochMillis = epochMillis;
    this.meter = meter;
  }

  @Override
  public void logIn(Origin origin, Consumer<Access> accepted, Consumer<RpcFailure> refused) {
    Attempt attempt = new Attempt(origin, accepted, refused);
    if (loop.inLoop()) {
      attempt.start();
    } else {
      loop.execute(attempt::start);
    }
  }

  private final class Attempt {
    private final Origin origin;
    private final Consumer<Access> accepted;
    private final Consumer<RpcFailure> refused;

    Attempt(Origin origin, Consumer<Access> accepted, Consumer<RpcFailure> refused) {
      this.origin = origin;
      this.accepted = accepted;
      this.refused = refused;
    }

    void start() {
      if (!origin.authorization().isEmpty()) {
        users.checkCurrent().ifPresentOrElse(refused, this::byHeader);
      } else if (origin.certificate().isEmpty()) {
        refuse("authentication is required: a client certificate, a password or a token");
      } else if (CertificateNames.isNode(origin.certificate())) {
        accepted.accept(new Access.Unrestricted(origin.certificate()));
      } else {
        accept(origin.certificate(), Credential.CERTIFICATE, Optional.empty());
      }
    }

    private void byHeader() {
      String header = origin.authorization().strip();
      String[] words = header.split(" ", 2);
      switch (words.length == 2 ? words[0].toLowerCase(Locale.ROOT) : "") {
        case "basic" -> byPassword(BasicHeader.pairOf(header).orElse(ByteString.EMPTY));
        case "bearer" -> byToken(Secrets.digest(words[1].strip()));
        default -> refuse(MALFORMED);
      }
    }

    private void byToken(ByteString hash) {
      users
          .table()
          .ownerOf(hash)
          .ifPresentOrElse(
              owner ->
                  accept(
                      CertificateNames.user(owner.getName()),
                      Credential.secret(user -> hasToken(user, hash)),
                      Optional.empty()),
              () -> refuse("the token is unknown, expired or revoked"));
    }

    private boolean hasToken(UserRecord user, ByteString hash) {
      for (UserToken token : user.getTokensList()) {
        if (token.getHash().equals(hash)) {
          return epochMillis.getAsLong() < token.getExpiresMillis();
        }
      }
      return false;
    }

    private void byPassword(ByteString pair) {
      int colon = pair.toString(StandardCharsets.ISO_8859_1).indexOf(':');
      String name = pair.substring(0, Math.max(0, colon)).toStringUtf8();
      if (!Secrets.isName(name) || colon == pair.size() - 1) {
        refuse(MALFORMED);
        return;
      }
      // An unknown name gets the answer of a wrong password, after the same time.
      PasswordHash stored =
          users.table().find(name).orElse(UserRecord.getDefaultInstance()).getPassword();
      Consumer<Boolean> then =
          isRight -> {
            if (isRight) {
              accept(
                  CertificateNames.user(name),
                  Credential.secret(user -> user.getPassword().equals(stored)),
                  Optional.of(stored.getSalt()));
            } else {
              refuse("the user name or password is wrong");
            }
          };
      if (!passwords.verify(origin, name, pair.substring(colon + 1), stored, then)) {
        meter.count("flotilla_users_logins_limited_total", 1);
        refused.accept(
            new RpcFailure(Code.UNAVAILABLE, "too many passwords are waiting to be checked"));
      }
    }

    /** Stale users refuse no login here, because {@code init} and probes must work without them. */
    private void accept(String name, Credential credential, Optional<ByteString> salt) {
      Login login = new Login(name, credential, salt, users, rates, meter);
      login
          .checkLogin()
          .filter(RpcFailure::isDenial)
          .ifPresentOrElse(failure -> refuse(failure.message()), () -> accepted.accept(login));
    }

    private void refuse(String reason) {
      meter.count("flotilla_users_logins_failed_total", 1);
      refused.accept(new RpcFailure(Code.UNAUTHENTICATED, reason));
    }
  }
}
