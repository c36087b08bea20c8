package io.flotilla.deploy.monitor;

import io.flotilla.base.tls.Expiry;
import io.flotilla.internal.v1.BackupTakenRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The ends of the certificates with which the backups and the archiver have last reported to this
 * node. Those jobs warn too, but nobody reads the log of a job that succeeds. Any thread.
 */
public final class BackupCertificates {
  /**
   * It covers a daily backup. After that, the job may report its new certificate to another node.
   */
  private static final Duration REPORT_AGE_MAX = Duration.ofHours(25);

  private record Report(String job, Instant time, Instant from, Instant until) {}

  private final InstantSource clock;
  private final Map<String, Report> byJob = new ConcurrentSkipListMap<>();

  public BackupCertificates(InstantSource clock) {
    this.clock = clock;
  }

  /** Replaces what the same kind of job has reported before. */
  public void note(BackupTakenRequest report) {
    String job = report.getArchivedCutMs() == 0 ? "the backups" : "the archiver";
    if (report.getCertificateUntilMs() == 0) {
      byJob.remove(job);
    } else {
      byJob.put(
          job,
          new Report(
              job,
              clock.instant(),
              Instant.ofEpochMilli(report.getCertificateFromMs()),
              Instant.ofEpochMilli(report.getCertificateUntilMs())));
    }
  }

  /** One line for each certificate that ends soon. */
  public List<String> warnings() {
    return recent()
        .flatMap(each ->
            Expiry.warning(
                "the certificate of " + each.job(), each.from(), each.until(), clock.instant())
                .stream())
        .toList();
  }

  /** The first end in seconds since 1970; NaN if none is known. */
  public double firstEndSeconds() {
    return recent()
        .mapToDouble(each -> (double) each.until().getEpochSecond())
        .min()
        .orElse(Double.NaN);
  }

  private Stream<Report> recent() {
    Instant oldest = clock.instant().minus(REPORT_AGE_MAX);
    return byJob.values().stream().filter(each -> each.time().isAfter(oldest));
  }
}
