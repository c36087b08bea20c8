package io.flotilla.raft.wal;

import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;
import java.util.List;
import java.util.Optional;

/**
 * What the log knows of one group after a start; all of it is synced.
 *
 * @param group which group
 * @param hardState the last one appended, {@link HardState#NONE} if none was
 * @param compacted where the log begins: the last compaction mark or reset
 * @param entries every entry after {@code compacted}, without a gap
 * @param lost set if entries that were promised may be missing: none of them beyond this position
 */
public record RecoveredGroup(
    GroupId group,
    HardState hardState,
    LogPosition compacted,
    List<Entry> entries,
    Optional<LogPosition> lost) {
  public RecoveredGroup {
    entries = List.copyOf(entries);
  }

  /** A group of which nothing is missing. */
  public RecoveredGroup(
      GroupId group, HardState hardState, LogPosition compacted, List<Entry> entries) {
    this(group, hardState, compacted, entries, Optional.empty());
  }

  /** The last index this replica may have acknowledged, and the last term in which it may have. */
  public LogPosition promised() {
    if (lost.isPresent() && entries.isEmpty() && compacted.equals(LogPosition.ZERO)) {
      // Not the hard state's term: the replica entered that with the loss mark and acknowledged
      // nothing in it. Using it would keep the replica suspect until the next election.
      return lost.get();
    }
    int count = entries.size();
    long last = count == 0 ? compacted.term() : entries.get(count - 1).term();
    return new LogPosition(Math.max(hardState.term(), last), compacted.index() + count);
  }
}
