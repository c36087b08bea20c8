package io.flotilla.base.tls;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The common names of certificates. They state an identity and no rights, so rights can change
 * without a new certificate. The colon keeps them distinct from every host name.
 */
public final class CertificateNames {
  private static final String USER = "user:";
  private static final String UNNAMED = "(unnamed)";
  private static final Pattern NODE = Pattern.compile("node:([1-9][0-9]{0,8})");

  private CertificateNames() {}

  /** The common name of a node. */
  public static String node(int id) {
    return "node:" + id;
  }

  /** The common name of a user. */
  public static String user(String name) {
    return USER + name;
  }

  /** The node at the other end of a session; empty if it is not a node. */
  public static OptionalInt nodeOf(SSLSession session) {
    try {
      return nodeOf((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException anonymous) {
      return OptionalInt.empty();
    }
  }

  static OptionalInt nodeOf(X509Certificate certificate) {
    return nodeOf(of(certificate));
  }

  /** The node that {@code commonName} names, if any. */
  public static OptionalInt nodeOf(String commonName) {
    Matcher node = NODE.matcher(commonName);
    return node.matches() ? OptionalInt.of(Integer.parseInt(node.group(1))) : OptionalInt.empty();
  }

  /** Whether {@code commonName} is a node's. */
  public static boolean isNode(String commonName) {
    return NODE.matcher(commonName).matches();
  }

  /** The user that {@code commonName} names, if any. */
  public static Optional<String> userOf(String commonName) {
    return commonName.startsWith(USER)
        ? Optional.of(commonName.substring(USER.length()))
        : Optional.empty();
  }

  /** The common name at the other end of a session; empty only if there is no certificate. */
  public static String of(SSLSession session) {
    try {
      return of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException anonymous) {
      return "";
    }
  }

  /** The common name in a certificate. */
  public static String of(X509Certificate certificate) {
    try {
      // Several common names are joined, and then match no node and no user.
      String name =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream()
                  .filter(part -> part.getType().equals("CN"))
                  .map(part -> part.getValue().toString())
                  .collect(Collectors.joining(","));
      return name.isEmpty() ? UNNAMED : name;
    } catch (InvalidNameException malformed) {
      return UNNAMED;
    }
  }
}
