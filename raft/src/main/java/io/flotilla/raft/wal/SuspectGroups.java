package io.flotilla.raft.wal;

import io.flotilla.raft.GroupId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the groups that may have had records in damaged batches.
 *
 * <p>An intact header lists them. If the header is damaged too, the next batch's record count shows
 * how many records are missing. If gaps in the groups' record numbers explain them all, no other
 * group is suspect; otherwise one flipped bit in an empty batch would make every idle group
 * suspect. If some are unexplained, groups without a record after the damage, or before it, are
 * suspect too, because their loss leaves no gap.
 */
final class SuspectGroups implements SegmentScan.Visitor {
  private static final long UNKNOWN = -1;

  private final long firstSegment;
  private final LogWatermarks watermarks;
  private final List<GroupId> elsewhere;
  private final TreeMap<GroupId, Last> last = new TreeMap<>();
  private final TreeSet<GroupId> suspects = new TreeSet<>();

  /** Groups first seen after the damage, with a record that is not their first. */
  private final TreeSet<GroupId> late = new TreeSet<>();

  private long expected;
  private long lastHeaderless;

  /** Records up to the last batch seen. */
  private long records;

  /** Records that no hole explains. */
  private long unexplained;

  private boolean isUncounted;

  /** A group's last record seen. */
  private record Last(long record, long batch) {
    static final Last NONE = new Last(0, 0);
  }

  /**
   * Looks for damage in synced batches.
   *
   * @param firstSegment the log's first segment
   * @param watermarks merged from all of its batches
   * @param elsewhere groups known from other files; all their records may have been in one batch
   */
  SuspectGroups(long firstSegment, LogWatermarks watermarks, List<GroupId> elsewhere) {
    this.firstSegment = firstSegment;
    this.watermarks = watermarks;
    this.elsewhere = elsewhere;
    this.expected = firstSegment == 1 ? 1 : 0;
    this.records = firstSegment == 1 ? 0 : UNKNOWN;
  }

  @Override
  public void batch(BatchHeader header, ByteBuffer buffer, int at) {
    missingBefore(header);
    header.groups().forEach(touched -> see(touched, header.number()));
  }

  @Override
  public void broken(BatchHeader header) {
    missingBefore(header);
    if (header.number() <= watermarks.syncedThrough()) {
      header.groups().forEach(touched -> see(touched, header.number()));
      header.groups().forEach(touched -> suspects.add(touched.group()));
    }
  }

  /** The suspects, when every segment was scanned. */
  List<GroupId> found() {
    if (isUncounted || unexplained != 0) {
      suspects.addAll(late);
      last.keySet().forEach(this::suspectUnlessSeenLater);
      elsewhere.forEach(this::suspectUnlessSeenLater);
    }
    return List.copyOf(suspects);
  }

  /** Number of the last record known of {@code group}, 0 if there is none. */
  long lastRecord(GroupId group) {
    return lastOf(group).record;
  }

  private Last lastOf(GroupId group) {
    return last.getOrDefault(group, Last.NONE);
  }

  /** A batch with an unreadable header may have held a group's last record. */
  private void suspectUnlessSeenLater(GroupId group) {
    if (lastOf(group).batch < lastHeaderless) {
      suspects.add(group);
    }
  }

  private void missingBefore(BatchHeader header) {
    long through = Math.min(header.first() - 1, watermarks.syncedThrough());
    boolean isFirst = expected == 0 && header.offset() == 0 && header.segment() == firstSegment;
    if (!isFirst) {
      // Records lost to earlier, repaired damage count too: their gaps are still there.
      long missing = header.recordsBefore() - records;
      unexplained += missing;
      isUncounted |= records == UNKNOWN || missing < 0;
      lastHeaderless = through >= expected ? through : lastHeaderless;
    }
    expected = Math.max(expected, header.number() + 1);
    records = header.watermarks().records();
  }

  private void see(BatchHeader.Touched touched, long batch) {
    Last before = lastOf(touched.group());
    long hole = touched.firstRecord() - before.record - 1;
    if (before.batch > 0) {
      unexplained -= hole;
    }
    if (before.batch < lastHeaderless && hole != 0) {
      (before.batch > 0 ? suspects : late).add(touched.group());
    }
    last.put(touched.group(), new Last(touched.firstRecord() + touched.records() - 1, batch));
  }
}
