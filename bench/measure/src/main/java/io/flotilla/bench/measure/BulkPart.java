package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadConfig;
import io.flotilla.client.Range;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import java.io.IOException;
import java.util.concurrent.Callable;

/** How long the work on all keys of a cluster takes. Each time is measured once. */
final class BulkPart {
  /** Placement numbers its own groups from 9001. */
  private static final int GID = 1;

  private final int keys;

  private BulkPart(int keys) {
    this.keys = keys;
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    BulkPart part = new BulkPart(testbed.keys());
    Table times = part.times(testbed.scope(), () -> testbed.start(Setup.PLAIN));
    section.add("The cluster holds {} keys.", part.keys);
    section.add(times);
    if (testbed.options.previous.isPresent()) {
      testbed.driver.attempt(
          "Measuring the previous release",
          () ->
              section.print(
                  "The previous release:\n\n{}",
                  part.times(testbed.scope(), () -> testbed.startPrevious(Setup.PLAIN))));
    }
  }

  private Table times(ProcessScope scope, Callable<Servers> newCluster) throws Exception {
    Servers full = newCluster.call();
    new LargeKeySet(keys, LoadConfig.VALUE_BYTES_DEFAULT).into(full.store());
    double count = Driver.secondsOf(() -> requireAll(full));
    String directory = scope.directory("backup").toString();
    double backup = full.ctl("backup", directory, "--timeout=60s");
    double move = Driver.secondsOf(() -> join(full));
    full.scope.clear();
    Servers empty = newCluster.call();
    double restore = empty.ctl("restore", directory, "--timeout=60s");
    requireAll(empty);
    scope.clear();
    Table times = new Table("operation", "duration, s");
    times.row("count all keys", count);
    times.row("`ctl backup`", backup);
    times.row("add a group", move);
    times.row("`ctl restore`", restore);
    return times;
  }

  private static void join(Servers cluster) throws Exception {
    JoinGroup.Builder group = JoinGroup.newBuilder().setGid(GID).addAllNodes(cluster.ids());
    cluster.client.admin().join(JoinRequest.newBuilder().addGroups(group).build()).join();
    cluster.scope.await("the shards have moved", cluster::hasSettledShards);
  }

  private void requireAll(Servers servers) throws IOException {
    long counted = servers.client.count(Range.all()).join();
    if (counted != keys) {
      throw new IOException("it counted " + counted + " of " + keys + " keys");
    }
  }
}
