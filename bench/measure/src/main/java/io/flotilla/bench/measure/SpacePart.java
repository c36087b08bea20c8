package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import java.nio.file.Path;

/** Fills a new cluster, deletes most of its data, and waits for the space to return. */
final class SpacePart {
  private static final int VALUES = 1_000;
  private static final int VALUE_BYTES = 500_000;
  private static final int KEPT_ONE_IN = 20;
  private static final int OUTSTANDING = 8;
  private static final double MIB = 1 << 20;

  private SpacePart() {}

  static void measure(Lab lab, Section section) throws Exception {
    lab.discardCluster();
    Cluster cluster = new Cluster(lab.site(), "space", lab.release, false);
    int values = lab.sized(VALUES);
    Table table = new Table("state", "live data, MiB", "held by the fullest node, MiB");
    table.row("empty", 0, heldMib(cluster));

    Driver.fill(
        values,
        OUTSTANDING,
        i -> cluster.client.put(ByteString.copyFromUtf8("" + i), Driver.value(VALUE_BYTES, i)));
    table.row("just filled", values / MIB * VALUE_BYTES, heldMib(cluster));

    int kept = values / KEPT_ONE_IN;
    Driver.fill(values - kept, OUTSTANDING, i -> cluster.client.delete("" + i));
    long deleted = System.nanoTime();
    double liveMib = kept / MIB * VALUE_BYTES;
    // The bound that docs/run/disks.md promises for a quiet node, with the controller's replica.
    double boundMib = 1.5 * liveMib + 48 + Cluster.GROUPS + 1;
    lab.site().await("the space has returned", () -> heldMib(cluster) <= boundMib);
    String state = Text.line("%.0f s after the deletes", Driver.secondsSince(deleted));
    table.row(state, liveMib, heldMib(cluster));
    section.add(table);
  }

  private static double heldMib(Cluster cluster) {
    long most = 0;
    for (int i = 0; i < cluster.servers.size(); i++) {
      Path node = cluster.directory.resolve("node" + (i + 1));
      most = Math.max(most, Linux.bytesIn(node.toFile()));
    }
    return most / MIB;
  }
}
