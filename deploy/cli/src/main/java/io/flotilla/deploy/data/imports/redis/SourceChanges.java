package io.flotilla.deploy.data.imports.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether the source stayed as it was during the import.
 *
 * <p>The comparison cannot tell. It walks the keys of the source, so it misses a key that was
 * deleted after its copy, and any write behind its cursor. No single counter of the source tells
 * either. {@code rdb_changes_since_last_save} is exact, but a save sets it back. The counts of
 * commands survive a save, but not {@code CONFIG RESETSTAT}, and they include commands that changed
 * nothing, such as the {@code BRPOP} of an idle worker. So the first counter decides while there
 * was no save, and the counts of commands otherwise. Expiry moves neither, except on a replica.
 */
final class SourceChanges {
  private static final String CHANGES = "rdb_changes_since_last_save";

  private final List<String> found = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();
  private final BooleanSupplier hasLostKeys;

  /**
   * Looks at the source again.
   *
   * @param hasLostKeys reads all keys again, and says whether any is gone before its deadline
   */
  SourceChanges(
      Source source, SourceLayout layout, List<SourceServer> servers, BooleanSupplier hasLostKeys) {
    this.hasLostKeys = hasLostKeys;
    servers.forEach(before -> compare(before, SourceServer.read(before.source())));
    SourceLayout.read(source).changeSince(layout).ifPresent(found::add);
  }

  /** Why the copy may be incomplete or stale. */
  List<String> found() {
    return found;
  }

  /** What the source does not let the import check, and why. */
  List<String> unchecked() {
    return unchecked;
  }

  private void compare(SourceServer before, SourceServer now) {
    // A master of Redis draws a new replication id also when its first replica connects.
    boolean idNamesTheData = now.isReplica() || now.field("run_id").isEmpty();
    if (now.differs(before, "run_id")) {
      found.add(now.source() + " was restarted, or another server took its address");
    } else if (now.differs(before, "role")
        || (idNamesTheData && now.differs(before, "master_replid"))) {
      found.add(now.source() + " went through a failover or a restart");
    } else if (!countsChanges(before, now) || now.differs(before, CHANGES)) {
      findWrites(before, now);
    }
  }

  private static boolean countsChanges(SourceServer before, SourceServer now) {
    return !now.field(CHANGES).isEmpty()
        && !before.isPositive("rdb_bgsave_in_progress")
        && !(now.isPositive("rdb_saves") && now.differs(before, "rdb_saves"))
        && !now.differs(before, "rdb_last_save_time");
  }

  private void findWrites(SourceServer before, SourceServer now) {
    CommandCounts then = before.commands();
    CommandCounts counts = now.commands();
    List<String> writes = counts.writesSince(then);
    List<String> unknown = counts.unknownSince(then);
    if (counts.wasResetSince(then)) {
      found.add(
          showsWrites(before, now)
              ? "clients wrote to " + now.source()
              : "the statistics of " + now.source() + " were reset, which may hide writes");
    } else if (!writes.isEmpty() && !areExpiries(before, writes)) {
      found.add(aboutWrites(before, writes));
    } else if (counts.calls().isEmpty() || !unknown.isEmpty()) {
      findUncountedWrites(before, now, unknown, !writes.isEmpty());
    }
  }

  private void findUncountedWrites(
      SourceServer before, SourceServer now, List<String> unknown, boolean hasExpiries) {
    if (!hasExpiries && showsWrites(before, now)) {
      found.add("clients wrote to " + now.source());
    } else {
      unchecked.add(
          "whether clients wrote to "
              + now.source()
              + (unknown.isEmpty()
                  ? ", because its INFO has no command statistics"
                  : " with " + String.join(", ", unknown) + ", which Flotilla does not know"));
    }
  }

  /** The weaker signs. Expiry does not change how many keys have no TTL, but eviction does. */
  private static boolean showsWrites(SourceServer before, SourceServer now) {
    return (now.isPositive(CHANGES) && now.differs(before, CHANGES))
        || (!now.differs(before, "evicted_keys")
            && now.total("keys") - now.total("expires")
                != before.total("keys") - before.total("expires"));
  }

  private boolean areExpiries(SourceServer server, List<String> writes) {
    return server.isReplica()
        && server.total("expires") > 0
        && Set.of("del", "unlink").containsAll(writes)
        && !hasLostKeys.getAsBoolean();
  }

  private static String aboutWrites(SourceServer server, List<String> writes) {
    return "clients wrote to "
        + server.source()
        + " ("
        + String.join(", ", writes).replace('|', ' ')
        + ")";
  }
}
