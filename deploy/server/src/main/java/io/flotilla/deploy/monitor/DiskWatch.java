package io.flotilla.deploy.monitor;

import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.deploy.events.EventLog;
import java.util.Optional;

/** Logs when the disk of a node becomes full, and when that ends. Owned by the loop. */
final class DiskWatch {

  private final int node;
  private final EventLog log;
  private boolean isFull;

  private boolean isAboveQuota;
  private boolean hasStall;

  DiskWatch(int node, EventLog log) {
    this.node = node;
    this.log = log;
  }

  void sample(boolean isFullNow) {
    if (isFullNow && !isFull) {
      log.warn(Kind.DISK, "the disk of node %d is full: the node takes no writes", node);
    } else if (isFull && !isFullNow) {
      log.info(Kind.DISK, "the disk of node %d has free space again", node);
    }
    isFull = isFullNow;
  }

  /**
   * @param shortage names the disk if it is above its quota
   */
  void sampleQuota(Optional<String> shortage) {
    if (shortage.isPresent() && !isAboveQuota) {
      log.warn(Kind.DISK, "%s; delete data, add a node or free space there", shortage.get());
    } else if (shortage.isEmpty() && isAboveQuota) {
      log.info(Kind.DISK, "the disk of node %d has enough space again", node);
    }
    isAboveQuota = shortage.isPresent();
  }

  /**
   * @param stall names a replica whose snapshot does not fit on the disk
   */
  void sampleStall(Optional<String> stall) {
    if (stall.isPresent() && !hasStall) {
      log.warn(Kind.DISK, "%s", stall.get());
    } else if (stall.isEmpty() && hasStall) {
      log.info(Kind.DISK, "no replica of node %d waits for space any more", node);
    }
    hasStall = stall.isPresent();
  }

  boolean hasStall() {
    return hasStall;
  }
}
