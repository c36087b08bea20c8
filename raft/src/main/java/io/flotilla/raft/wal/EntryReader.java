package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.Entry;
import io.flotilla.raft.LogPosition;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads entries at their indexed positions and verifies their checksums.
 *
 * <p>Reuses one buffer, which grows to the longest record. Log loop only.
 */
final class EntryReader {
  private ByteBuffer buffer = ByteBuffer.allocateDirect(0);

  /** All that the log holds, group by group. */
  List<RecoveredGroup> readAll(LogIndex index) throws DiskException {
    List<RecoveredGroup> groups = new ArrayList<>();
    for (GroupIndex group : index.all()) {
      groups.add(readAll(group));
    }
    return groups;
  }

  RecoveredGroup readAll(GroupIndex group) throws DiskException {
    return new RecoveredGroup(
        group.group(),
        group.hardState(),
        group.isBroken() ? LogPosition.ZERO : group.compacted(),
        group.isBroken() ? List.of() : all(group),
        group.lost().map(GroupIndex.Loss::upTo));
  }

  /**
   * Reads without a size limit, since a log may exceed 2 GiB, and refuses a short result: a replica
   * with a shortened log would forget acknowledged entries and still vote.
   */
  private List<Entry> all(GroupIndex group) throws DiskException {
    long compacted = group.compacted().index();
    long last = group.lastIndex();
    List<Entry> entries = read(group, compacted + 1, last + 1, Long.MAX_VALUE);
    if (entries.size() != last - compacted) {
      throw new DiskException.Broken(
          String.format(
              Locale.ROOT,
              "log of group %s reads back up to %d, not %d",
              group.group(),
              compacted + entries.size(),
              last));
    }
    return entries;
  }

  /**
   * The entries from {@code from} on, before {@code to}, without a gap, at most about {@code
   * maxBytes} of them but one of any size; empty if {@code from} is not in the log.
   */
  List<Entry> read(GroupIndex group, long from, long to, long maxBytes) throws DiskException {
    return read(group, group.runs().from(from), from, to, maxBytes);
  }

  /** The same from {@code runs}, of which none ends before {@code from}. */
  List<Entry> read(GroupIndex group, List<EntryRuns.Run> runs, long from, long to, long maxBytes)
      throws DiskException {
    List<Entry> entries = new ArrayList<>();
    long left = maxBytes;
    long next = from;
    for (EntryRuns.Run run : runs) {
      if (run.first() > next || next >= to || left <= 0) {
        break;
      }
      left = read(group, run, next, Math.min(to - 1, run.last()), left, entries);
      next = from + entries.size();
    }
    return entries;
  }

  private long read(
      GroupIndex group, EntryRuns.Run run, long from, long to, long budget, List<Entry> target)
      throws DiskException {
    load(run);
    Optional<RecordCodec.View> view = RecordCodec.view(buffer, 0, buffer.limit());
    if (view.isEmpty() || !holds(view.get(), group, run)) {
      String name = Segment.name(run.segment().id());
      throw new DiskException.Unreadable(
          "log record of group " + group.group() + " unreadable: " + name + " at " + run.offset());
    }
    return RecordCodec.entries(buffer, view.get(), from, to, budget, target);
  }

  private boolean holds(RecordCodec.View view, GroupIndex group, EntryRuns.Run run) {
    boolean isEntries = view.kind() == RecordKind.ENTRIES || view.kind() == RecordKind.CARRIED;
    if (!isEntries || !view.group().equals(group.group())) {
      return false;
    }
    long first = RecordCodec.firstIndex(buffer, view);
    return first <= run.first() && first + RecordCodec.entryCount(buffer, view) > run.last();
  }

  private void load(EntryRuns.Run run) throws DiskException {
    if (buffer.capacity() < run.bytes()) {
      buffer = ByteBuffer.allocateDirect(run.bytes()).order(ByteOrder.LITTLE_ENDIAN);
    }
    buffer.clear().limit(run.bytes());
    if (!run.segment().read(run.offset(), buffer)) {
      String name = Segment.name(run.segment().id());
      throw new DiskException.Unreadable("log ends before " + run.offset() + " of " + name);
    }
    buffer.flip();
  }
}
