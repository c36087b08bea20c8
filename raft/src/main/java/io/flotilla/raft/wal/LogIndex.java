package io.flotilla.raft.wal;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The indices of all groups that have something in the log. Log loop only. */
final class LogIndex {
  private final Map<GroupId, GroupIndex> groups = new LinkedHashMap<>();
  private long firstCovered;

  /** The group's index, created if this is its first record. */
  GroupIndex of(GroupId group) {
    return groups.computeIfAbsent(group, GroupIndex::new);
  }

  Optional<GroupIndex> find(GroupId group) {
    return Optional.ofNullable(groups.get(group));
  }

  List<GroupIndex> all() {
    List<GroupIndex> all = new ArrayList<>(groups.values());
    all.sort(Comparator.comparing(GroupIndex::group));
    return all;
  }

  void forget(GroupIndex group) {
    groups.remove(group.group());
  }

  /** Forgets the {@link CoveredEntries} that are gone, or too old, in a log of these segments. */
  void forgetCovered(long oldestSegment, long newestSegment) {
    long first = Math.max(oldestSegment, newestSegment - CoveredEntries.SEGMENTS_MAX + 1);
    if (first > firstCovered) {
      firstCovered = first;
      groups.values().forEach(group -> group.covered().forgetBelow(first));
    }
  }

  /** Takes in a record found at recovery; {@code at} is where in the segment it begins. */
  void replay(ByteBuffer in, RecordCodec.View view, Segment segment, int at) {
    GroupIndex group = of(view.group());
    group.sawRecord(view.number());
    switch (view.kind()) {
      case ENTRIES -> group.entries(run(in, view, segment, at));
      case CARRIED -> group.carried(run(in, view, segment, at));
      case HARD -> group.hard(RecordCodec.hardState(in, view), segment);
      case COMPACTED -> group.compacted(RecordCodec.position(in, view), segment);
      case RESET -> group.reset(RecordCodec.position(in, view), segment);
      case LOST -> group.lost(loss(in, view, segment, at));
      case STILL_LOST -> group.stillLost(loss(in, view, segment, at));
      case REMOVED -> {
        group.removed();
        forget(group);
      }
    }
  }

  private static GroupIndex.Loss loss(
      ByteBuffer in, RecordCodec.View view, Segment segment, int at) {
    return new GroupIndex.Loss(RecordCodec.position(in, view), segment, at);
  }

  private static EntryRuns.Run run(ByteBuffer in, RecordCodec.View view, Segment segment, int at) {
    long first = RecordCodec.firstIndex(in, view);
    long last = first + RecordCodec.entryCount(in, view) - 1;
    LogPosition term = RecordCodec.firstOfLastTerm(in, view);
    return new EntryRuns.Run(first, last, segment, at, view.bytes(), term.term(), term.index());
  }
}
