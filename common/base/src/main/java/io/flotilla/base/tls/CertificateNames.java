package io.flotilla.base.tls;

import java.security.cert.X509Certificate;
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
  private static final Pattern NODE = Pattern.compile("node:([1-9][0-9]{0,8})");

  private CertificateNames() {}

  /** The common name of a node. */
  public static String node(int id) {
    return "node:" + id;
  }

  /** The common name of a user. */
  public static String user(String name) {
    return "user:" + name;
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
    try {
      // Several common names are joined, and then match no node.
      String name =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream()
                  .filter(part -> part.getType().equals("CN"))
                  .map(part -> part.getValue().toString())
                  .collect(Collectors.joining(","));
      Matcher node = NODE.matcher(name);
      return node.matches() ? OptionalInt.of(Integer.parseInt(node.group(1))) : OptionalInt.empty();
    } catch (InvalidNameException malformed) {
      return OptionalInt.empty();
    }
  }
}
