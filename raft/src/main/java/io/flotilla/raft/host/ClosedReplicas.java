package io.flotilla.raft.host;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.wal.RecoveredGroup;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The log state of replicas that are not open yet, or were closed after losing their state.
 * Reopening one needs its votes and acknowledged position. Owned by the loop.
 */
final class ClosedReplicas {
  private final TreeMap<GroupId, RecoveredGroup> logs = new TreeMap<>();

  ClosedReplicas(Collection<RecoveredGroup> recovered) {
    recovered.forEach(this::put);
  }

  void put(RecoveredGroup log) {
    logs.put(log.group(), log);
  }

  /** Removes and returns the state of a replica that is opened or forgotten. */
  Optional<RecoveredGroup> take(GroupId id) {
    return Optional.ofNullable(logs.remove(id));
  }

  List<GroupId> groups() {
    return List.copyOf(logs.keySet());
  }

  /** The replicas that may have lost acknowledged entries. */
  List<GroupId> suspects() {
    return logs.values().stream()
        .filter(log -> log.lost().isPresent())
        .map(RecoveredGroup::group)
        .toList();
  }

  /** The index after which the log of a replica begins. */
  long compacted(GroupId id) {
    return Optional.ofNullable(logs.get(id)).map(log -> log.compacted().index()).orElse(0L);
  }

  /** The last entry and the term of a replica; zero if nothing is known of it. */
  LogPosition promised(GroupId id) {
    return Optional.ofNullable(logs.get(id)).map(RecoveredGroup::promised).orElse(LogPosition.ZERO);
  }
}
