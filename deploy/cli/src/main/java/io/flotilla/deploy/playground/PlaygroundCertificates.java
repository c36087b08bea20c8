package io.flotilla.deploy.playground;

import io.flotilla.base.tls.TlsFiles;
import io.flotilla.deploy.bootstrap.FirstAdmin;
import io.flotilla.deploy.certs.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The certificates of a secure playground, in its directory {@code certs}. */
final class PlaygroundCertificates {
  static final String ADMIN = FirstAdmin.DEFAULT_NAME;
  private static final Duration LIFETIME = Duration.ofDays(3650);

  private final Path dir;

  PlaygroundCertificates(Path playground) {
    this.dir = playground.resolve("certs");
  }

  /** Keeps existing files, so that clients keep working after a restart. */
  void createMissing(List<Integer> nodes) throws IOException {
    CertificateDirectory directory = new CertificateDirectory(dir, LIFETIME);
    if (!directory.has(CertificateDirectory.CA)) {
      directory.createAuthority();
    }
    if (!directory.has(ADMIN)) {
      directory.issueUser(ADMIN);
    }
    for (int node : nodes) {
      if (!directory.has(CertificateDirectory.nameOf(node))) {
        directory.issueNode(node, List.of("127.0.0.1", "localhost"));
      }
    }
  }

  TlsFiles ofAdmin() {
    return CertificateDirectory.files(dir, ADMIN);
  }

  TlsFiles ofNode(int node) {
    return CertificateDirectory.files(dir, CertificateDirectory.nameOf(node));
  }

  /** The shell line that makes later commands use the admin's certificate. */
  String exportLine() {
    TlsFiles admin = ofAdmin();
    return String.format(
        Locale.ROOT,
        "export FLOTILLA_CA=%s FLOTILLA_CERT=%s FLOTILLA_KEY=%s",
        quoted(admin.ca()),
        quoted(admin.cert()),
        quoted(admin.key()));
  }

  private static String quoted(Path file) {
    return "'" + file.toString().replace("'", "'\\''") + "'";
  }
}
