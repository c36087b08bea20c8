package io.flotilla.deploy.audit;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.tls.CertificateNames;
import io.flotilla.shardctrler.users.BasicHeader;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Records refused logins.
 *
 * @param isUser whether a name exists. Other names are left out, because they may be passwords
 *     typed into the wrong field
 */
public record AuditedLogins(Logins logins, Predicate<String> isUser, AuditLog log)
    implements Logins {
  @Override
  public void logIn(Origin origin, Consumer<Access> accepted, Consumer<RpcFailure> refused) {
    logins.logIn(
        origin,
        accepted,
        failure -> {
          String claim = claimOf(origin);
          AuditEntry entry =
              new AuditEntry(
                  "", origin.address(), "login", claim, failure.code().name(), failure.message());
          log.refused(AuditLog.Kind.LOGIN, origin.address(), claim, () -> entry);
          refused.accept(failure);
        });
  }

  private String claimOf(Origin origin) {
    if (origin.authorization().isEmpty()) {
      return origin.certificate().isEmpty() ? "" : "certificate of " + origin.certificate();
    }
    return BasicHeader.pairOf(origin.authorization())
        .map(ByteString::toStringUtf8)
        .map(pair -> pair.split(":", 2)[0])
        .map(name ->
            "password of " + (isUser.test(name) ? CertificateNames.user(name) : "an unknown user"))
        .orElse("token");
  }
}
