package io.flotilla.deploy.data.imports;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Leaves the expired records out of an import, because their puts would delete keys that have been
 * renewed since. The earlier records of their keys are outdated, and go with them. One thread.
 */
final class ExpiredRecords {
  private final ClusterClock clock;
  private final ReplacedRecords replaced = new ReplacedRecords();

  /** The large collections whose last head had expired when the file was checked. */
  private final Set<ByteString> collections = new HashSet<>();

  private long leftOut;
  private long outdated;
  private boolean hasDeadlines;

  ExpiredRecords(ClusterClock clock) {
    this.clock = clock;
  }

  /** Call it with each record, while the file is checked. */
  void add(ImportRecord record) {
    replaced.add(record);
    hasDeadlines |= record.expiresAt() != 0;
    if (clock.isAlive(record.change())) {
      collections.remove(record.key());
    } else if (record.change().pagesId() != 0) {
      collections.add(record.key());
    }
  }

  /** Call it after the last {@link #add}. */
  void findReplaced(ReplacedRecords.Source file) throws IOException {
    replaced.find(file, ReplacedRecords.KEY_BYTES_MAX);
  }

  /** Whether any record has an expiry time. */
  boolean hasDeadlines() {
    return hasDeadlines;
  }

  /** The records that are to be imported. The report counts the last pass. */
  RecordReader filter(RecordReader all) {
    leftOut = 0;
    outdated = 0;
    return all.without(record -> leavesOut(record.change(), all.line()));
  }

  void report(Shell shell) {
    if (outdated > 0) {
      shell.say("skipped %s that a later line replaces", Plural.of(outdated, "record"));
    }
    if (leftOut > 0) {
      shell.warn(
          "left out "
              + Plural.of(
                  leftOut,
                  "record that has expired, so its key stays as it is",
                  "records that have expired, so their keys stay as they are"));
    }
  }

  private boolean leavesOut(JsonLine.Change record, long line) {
    if (replaced.isReplaced(line)) {
      outdated++;
      return true;
    }
    boolean hasExpired =
        !clock.isAlive(record) || collections.contains(PageKey.ownerOf(record.key()));
    leftOut += hasExpired ? record.keys() : 0;
    return hasExpired;
  }
}
