package io.flotilla.deploy.certs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.monitor.BackupCertificates;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.internal.v1.BackupTakenRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster warns before the certificate of its backups ends. */
final class BackupCertificateTest {
  @TempDir Path dir;
  private Instant now = Instant.now();

  @Test
  @Tag("process")
  void healthWarnsUntilABackupHasARenewedCertificate() throws IOException {
    try (SingleNode node = new SingleNode(dir, true)) {
      Path certs = dir.resolve("certs");
      new CertificateDirectory(
              certs, now.minus(Duration.ofDays(355)), now.plus(Duration.ofDays(10)))
          .issueUser("admin");
      run(node, "ctl", "backup", dir.resolve("first").toString()).succeeded();
      new CertificateDirectory(certs, Duration.ofDays(365)).issueUser("admin");

      assertThat(run(node, "ctl", "health").out())
          .contains("the certificate of the backups expires at");

      run(node, "ctl", "backup", dir.resolve("second").toString()).succeeded();
      assertThat(run(node, "ctl", "health").out()).doesNotContain("certificate");
    }
  }

  @Test
  void eachJobCountsUntilItHasBeenSilentForADay() {
    BackupCertificates known = new BackupCertificates(() -> now);
    Instant end = now.plus(Duration.ofDays(10));
    known.note(BackupTakenRequest.newBuilder().setCertificateUntilMs(end.toEpochMilli()).build());
    known.note(BackupTakenRequest.newBuilder().setArchivedCutMs(1).build());

    now = now.plus(Duration.ofHours(24));
    assertThat(known.firstEndSeconds()).isEqualTo((double) end.getEpochSecond());
    now = now.plus(Duration.ofHours(2));
    assertThat(known.firstEndSeconds()).isNaN();
    assertThat(known.warnings()).isEmpty();
  }

  private CommandResult run(SingleNode node, String... arguments) {
    var files = CertificateDirectory.files(dir.resolve("certs"), "admin");
    var env =
        Map.of(
            "FLOTILLA_ENDPOINTS",
            node.endpoint(),
            "FLOTILLA_CA",
            files.ca().toString(),
            "FLOTILLA_CERT",
            files.cert().toString(),
            "FLOTILLA_KEY",
            files.key().toString());
    return CommandResult.run(env, new byte[0], arguments);
  }
}
