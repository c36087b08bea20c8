package io.flotilla.base.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificate that expires first: the own one, an intermediate, or their CA.
 *
 * @param file where it came from
 */
public record Expiry(Path file, Instant from, Instant until) {
  private static final Duration NOTICE_MAX = Duration.ofDays(30);

  static Expiry of(Credentials loaded) {
    // A peer stops at the first certificate that one of its CAs has signed, and ignores the rest.
    List<X509Certificate> chain = new ArrayList<>();
    Optional<Expiry> authority = Optional.empty();
    for (X509Certificate next : loaded.chain()) {
      if (authority.isEmpty()) {
        chain.add(next);
        authority =
            loaded.authorities().stream()
                .filter(each -> ChainCheck.isSigned(next, each))
                .map(each -> of(loaded.files().ca(), each))
                .max(Comparator.comparing(Expiry::until));
      }
    }
    // The CA comes first: a certificate that ends with its CA cannot be renewed by it.
    return Stream.concat(
            authority.stream(), chain.stream().map(each -> of(loaded.files().cert(), each)))
        .min(Comparator.comparing(Expiry::until))
        .orElseThrow();
  }

  private static Expiry of(Path file, X509Certificate certificate) {
    return new Expiry(
        file, certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  /** One line in the last 30 days, or in the last quarter of a short validity. */
  public Optional<String> warning(Instant now) {
    return warning(file.toString(), from, until, now);
  }

  /** The same for a certificate whose file is on another machine. */
  public static Optional<String> warning(String name, Instant from, Instant until, Instant now) {
    Duration left = Duration.between(now, until);
    if (left.compareTo(NOTICE_MAX) > 0
        || left.compareTo(Duration.between(from, until).dividedBy(4)) > 0) {
      return Optional.empty();
    }
    return Optional.of(
        name + (left.isNegative() ? " expired at " : " expires at ") + until + "; renew it");
  }
}
