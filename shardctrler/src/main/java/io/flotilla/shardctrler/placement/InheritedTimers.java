package io.flotilla.shardctrler.placement;

import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.NodeTimers;
import io.flotilla.internal.v1.ProfileResponse;
import io.flotilla.internal.v1.TimerNote;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The timers that a new leader of the controller takes over from the previous one. Pure.
 *
 * <p>If each leader began at zero, a controller that elects more often than {@code
 * placement.replace-after} would never replace a dead node. So every survey leaves a note of the
 * leader's timers in the memory of all nodes, and the first survey of the next leader reads it
 * back. No clocks are compared: a note holds durations, and its holder measures its age.
 *
 * <p><b>Invariant:</b> a node's silence is at most the time for which leaders have watched it, with
 * only short gaps in between. So an old note is ignored, the shortest silence in any note counts,
 * and nothing is taken over unless half of the responding nodes have a note. After a restart of the
 * whole cluster, none has.
 *
 * <p>Nodes cannot simply report for how long they have missed a peer. The only survivor of an hour
 * without power would report that hour, and the last node to boot would lose its replicas.
 */
final class InheritedTimers {
  static final InheritedTimers NONE = new InheritedTimers(List.of());

  /** Covers the pause between two surveys and several elections. */
  private static final long AGE_NANOS_MAX = 30_000_000_000L;

  /** The newest first. */
  private final List<TimerNote> notes;

  private InheritedTimers(List<TimerNote> notes) {
    this.notes = notes;
  }

  /** Reads the responses to a leader's first survey. */
  static InheritedTimers of(SurveyReports reports, long replaceAfterNanos) {
    // A node may have been back while nobody watched, but not for longer than this.
    long ageMax = Math.min(AGE_NANOS_MAX, replaceAfterNanos / 2);
    List<TimerNote> fresh =
        reports.profiles().values().stream()
            .filter(ProfileResponse::hasNote)
            .map(ProfileResponse::getNote)
            .filter(note -> note.getAgeNanos() <= ageMax)
            .sorted(Comparator.comparingLong(TimerNote::getAgeNanos))
            .toList();
    return 2 * fresh.size() < reports.profiles().size() ? NONE : new InheritedTimers(fresh);
  }

  /** Whether any note calls the node silent. */
  boolean wasSilent(NodeAddress node) {
    return notes.stream().anyMatch(note -> timers(note, node).getSilentNanos() > 0);
  }

  /** A lower bound of the node's silence, if it is still silent. */
  long silentNanos(NodeAddress node) {
    return notes.stream().mapToLong(note -> silentNanos(note, node)).min().orElse(0);
  }

  /** The node's back-off after a failed copy, if it has not ended in the newest note. */
  Optional<NodeTimers> failedCopy(NodeAddress node) {
    return notes.stream()
        .findFirst()
        .map(note -> timers(note, node))
        .filter(timers -> timers.getRetryInNanos() > 0);
  }

  private static long silentNanos(TimerNote note, NodeAddress node) {
    long noted = timers(note, node).getSilentNanos();
    return noted == 0 ? 0 : noted + Math.min(note.getAgeNanos(), NodeObservations.GAP_NANOS_MAX);
  }

  /** A node with another address or disk has been back, so the old timers do not apply to it. */
  private static NodeTimers timers(TimerNote note, NodeAddress node) {
    return note.getNodesList().stream()
        .filter(timers -> NodeMessages.node(timers.getNode()).equals(node))
        .findFirst()
        .orElse(NodeTimers.getDefaultInstance());
  }
}
