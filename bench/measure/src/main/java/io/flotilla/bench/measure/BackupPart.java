package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.client.Range;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Loads a new cluster, backs it up, and restores the backup into another new cluster. */
final class BackupPart {
  static final double GIGABYTES_DEFAULT = 5;

  private static final int KEY_BYTES = 16;
  private static final int RECORD_BYTES = 1_000;
  private static final int OUTSTANDING = 1_024;
  private static final long POLL_MILLIS = 50;
  private static final Duration CALL_MAX = Duration.ofMinutes(1);

  private final Lab lab;
  private final int records;
  private final Table table =
      new Table("step", "seconds", "MB a second", "peak memory of the command, MiB");

  private BackupPart(Lab lab) {
    this.lab = lab;
    this.records = Math.max(1, lab.sized((int) (lab.gigabytes * 1e9 / RECORD_BYTES)));
  }

  static void measure(Lab lab, Section section) throws Exception {
    if (lab.gigabytes != GIGABYTES_DEFAULT) {
      section.dependsOn("--gigabytes " + lab.gigabytes);
    }
    BackupPart part = new BackupPart(lab);
    String backup = lab.site().directory("backup").toString();
    lab.discardCluster();
    part.load();
    part.command("backup", backup);
    lab.discardCluster();
    part.command("restore", backup);
    long restored = lab.cluster().client.withDeadline(CALL_MAX).count(Range.all()).join();
    lab.discardCluster();
    if (restored != part.records) {
      throw new IOException("the restore gave " + restored + " of " + part.records + " records");
    }
    section.add(part.table);
  }

  private void load() throws Exception {
    var client = lab.cluster().client.withDeadline(CALL_MAX);
    long start = System.nanoTime();
    Driver.fill(
        records,
        OUTSTANDING,
        i ->
            client.put(
                ByteString.copyFromUtf8(Long.toHexString(Long.MIN_VALUE + i)),
                Driver.value(RECORD_BYTES - KEY_BYTES, i)));
    row("loading with puts", start, "");
  }

  private void command(String verb, String backup) throws Exception {
    List<String> words = new ArrayList<>(List.of(lab.release.command().toString(), "ctl", verb));
    words.addAll(List.of(backup, "--timeout=" + CALL_MAX.toSeconds() + "s"));
    words.add("--endpoints=" + String.join(",", lab.cluster().config.endpoints()));
    long start = System.nanoTime();
    Process process = lab.site().start(verb, new ProcessBuilder(words));
    double peakMib = 0;
    while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      peakMib = Math.max(peakMib, Linux.peakMib(process.pid()));
    }
    if (process.exitValue() != 0) {
      throw new IOException(verb + " failed; see " + lab.logs.resolve(verb + ".log"));
    }
    row("`ctl " + verb + "`", start, peakMib);
  }

  private void row(String step, long startNanos, Object memory) {
    double seconds = Driver.secondsSince(startNanos);
    table.row(step, seconds, records / 1e6 * RECORD_BYTES / seconds, memory);
  }
}
