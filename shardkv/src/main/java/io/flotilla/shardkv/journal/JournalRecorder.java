package io.flotilla.shardkv.journal;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.InternalApi;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.Scope;
import io.flotilla.internal.v1.JournalContent;
import io.flotilla.internal.v1.JournalPart;
import io.flotilla.internal.v1.JournalPart.Action;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardkv.expiry.GroupTime;
import io.flotilla.shardkv.rules.Now;
import io.flotilla.shardkv.rules.Reservation;
import io.flotilla.shardkv.service.Caller;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.service.endpoint.StepObserver;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.Refusal;
import io.flotilla.v1.ReservedStepRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sees the drastic operations that callers send to this node, which alone knows their user. It
 * publishes its part of a range delete before that removes a key, and then as the count grows. An
 * operation that gets no entry of its own goes into a summary of one minute. Owned by the loop.
 */
public final class JournalRecorder implements StepObserver {
  private static final long MILLI_NANOS = 1_000_000;
  private static final long TICK_NANOS = 500 * MILLI_NANOS;
  private static final long ENDED_NANOS = 1_000 * MILLI_NANOS;

  /** By then the other nodes have ended their parts too, so the line has the whole count. */
  private static final long LOGGED_NANOS = 2_000 * MILLI_NANOS;

  private static final long SUMMARY_PAUSE_NANOS = 5_000 * MILLI_NANOS;
  private static final long WINDOW_NANOS = 60_000 * MILLI_NANOS;
  private static final int TRACKERS_MAX = 4_096;
  private static final int SUMMARIES_MAX = 64;
  private static final int TEXT_CHARS_MAX = 200;

  private final NodeAccess node;
  private final Scope scope;
  private final Operations operations;
  private final GroupTime time;
  private final JournalCopies copies;
  private final Alarm ticks;
  private final EntryLimits limits = new EntryLimits();
  private final Set<Tracker> trackers = new LinkedHashSet<>();
  private final Map<JournalPart, Tracker> newestByKey = new LinkedHashMap<>();
  private final Map<JournalPart, Tracker> summaries = new LinkedHashMap<>();
  private Consumer<JournalEntry> log = entry -> {};
  private long windowNanos;
  private long summariesNanos;

  public JournalRecorder(NodeAccess node, Scope scope, Operations operations, GroupTime time) {
    this.node = node;
    this.scope = scope;
    this.operations = operations;
    this.time = time;
    this.copies = new JournalCopies(node, scope, this::received);
    this.ticks = new Alarm(scope, this::tick);
  }

  public void bind(LoopServer server) {
    server.answer(InternalApi.Journal.LIST, request -> list());
    server.answer(InternalApi.Journal.SHARE, copies::shared);
    server.bind(
        InternalApi.Journal.NOTE,
        (note, reply) -> {
          note(note, reply.call().access().name());
          reply.answer(JournalContent.getDefaultInstance());
        });
  }

  public JournalCopies copies() {
    return copies;
  }

  /** Sets the one listener that gets each operation in which this node took part, at its end. */
  public void onEntry(Consumer<JournalEntry> listener) {
    log = listener;
  }

  /** This node's copy of the journal, with the present counts of its own parts. */
  private JournalContent list() {
    publish(trackers);
    publish(summaries.values());
    return copies.list();
  }

  @Override
  public Caller watch(Operation step, Access access, Caller caller) {
    Consumer<Outcome> seen =
        step.hasDeleteRange() ? deleting(step, access) : reserving(step, access.name());
    return Caller.of(seen.andThen(caller::answer), caller::isGone);
  }

  private Consumer<Outcome> deleting(Operation step, Access access) {
    DeleteRangeRequest range = step.getDeleteRange();
    JournalPart.Builder seen =
        JournalPart.newBuilder()
            .setUser(access.name())
            .setSource(step.getOp().getSession())
            .setPrefix(cut(range.getPrefix()))
            .setFrom(cut(range.getFrom()))
            .setTo(cut(range.getTo()))
            .setKeys(0);
    // SAFETY users-delete-in-their-own-name: a step could blame another user
    if (access instanceof Access.Unrestricted) {
      String user = range.getStep().getForUser();
      seen.setUser(user.isEmpty() ? access.name() : cut(user))
          .setAction(range.getStep().getForFlush() ? Action.FLUSH : Action.DELETE_RANGE);
    }
    Tracker tracker = trackerOf(seen.build(), known -> !known.isRepeatedBy(step));
    tracker.arrived(seen.getFrom(), scope.nanoTime());
    // A step without a ceiling removes nothing. It gets one in its answer if there are keys.
    if (range.getStep().getCeiling() != 0) {
      askForEntry(tracker);
    }
    return outcome -> {
      tracker.answered(step, outcome, scope.nanoTime());
      if (outcome.getDeleteRange().hasCeiling() || outcome.getDeleteRange().getDeleted() > 0) {
        askForEntry(tracker);
      }
      if (!tracker.hasEntry() && (tracker.isComplete() || !trackers.contains(tracker))) {
        forget(tracker);
      }
    };
  }

  /** Shard 0 has the role of the cluster: it is reserved first, and released last. */
  private Consumer<Outcome> reserving(Operation step, String user) {
    ReservedStepRequest request = step.getReservedStep();
    Optional<Action> change = step.getShard() == 0 ? changeOfRole(step) : Optional.empty();
    return outcome -> {
      boolean isUnknown = outcome.getRefusal().getCode() == Refusal.Code.UNKNOWN;
      if (change.isPresent() && (outcome.getReservedStep().getDone() || isUnknown)) {
        String successor = request.getLineage().getSuccessor();
        note(
            JournalPart.newBuilder()
                .setAction(change.get())
                .setSource(request.getWriter())
                .setDetail(successor.isEmpty() ? "" : "its successor is cluster " + successor)
                .build(),
            user);
      }
    };
  }

  /** A writer that takes over, or repeats its step, leaves the role as it is. */
  private Optional<Action> changeOfRole(Operation step) {
    ReservedStepRequest request = step.getReservedStep();
    Purpose purpose = request.getReserve().getPurpose();
    if (purpose == Purpose.DEMOTED && !hasUse(step, Reservation.Use.DEMOTED)) {
      return Optional.of(Action.DEMOTE);
    } else if (purpose == Purpose.STANDBY && !hasUse(step, Reservation.Use.STANDBY)) {
      return Optional.of(Action.BECOME_STANDBY);
    }
    return request.hasRelease()
            && !hasUse(step, Reservation.Use.RESTORE)
            && !hasUse(step, Reservation.Use.FREE)
        ? Optional.of(Action.PROMOTE)
        : Optional.empty();
  }

  private boolean hasUse(Operation step, Reservation.Use use) {
    Optional<OpenGroup> group =
        operations.group(step.getGroup()).filter(open -> open.machine().shard(0).phase().serves());
    try {
      return group.isPresent() && group.get().machine().reservation(0).use() == use;
    } catch (StoreDamage damage) {
      return false;
    }
  }

  private void note(JournalPart note, String user) {
    JournalPart seen =
        JournalPart.newBuilder()
            .setActionValue(note.getActionValue())
            .setUser(user)
            .setSource(note.getSource())
            .setPrefix(cut(note.getPrefix()))
            .setDetail(cut(note.getDetail()))
            .build();
    Tracker tracker = trackerOf(seen, known -> true);
    if (note.hasKeys()) {
      tracker.part.setKeys(note.getKeys());
    }
    tracker.changed(scope.nanoTime());
    askForEntry(tracker);
    publish(List.of(tracker));
  }

  private Tracker trackerOf(JournalPart seen, Predicate<Tracker> isContinued) {
    if (!ticks.isSet()) {
      windowNanos = scope.nanoTime();
      ticks.ringIn(TICK_NANOS);
    }
    Tracker known = newestByKey.get(JournalEntry.keyOf(seen));
    if (known != null && isContinued.test(known)) {
      return known;
    }
    Tracker fresh = new Tracker(seen, scope.nanoTime());
    if (trackers.size() < TRACKERS_MAX) {
      trackers.add(fresh);
      newestByKey.put(fresh.key, fresh);
    }
    return fresh;
  }

  private void askForEntry(Tracker tracker) {
    int magnitude = JournalEntry.magnitude(tracker.part.getKeys());
    if (!tracker.hasEntry() && magnitude > tracker.askedMagnitude) {
      tracker.askedMagnitude = magnitude;
      if (limits.take(tracker.key, magnitude)) {
        trackers.add(tracker);
        enter(tracker);
      }
    }
  }

  private void enter(Tracker tracker) {
    tracker.part.setNode(node.identity().node()).setId(node.seams().random().nextLong() | 1);
    publish(List.of(tracker));
  }

  /** An operation without an entry of its own is added to its user's summary. */
  private void forget(Tracker tracker) {
    trackers.remove(tracker);
    newestByKey.remove(tracker.key, tracker);
    if (tracker.hasEntry() || tracker.askedMagnitude < 0) {
      return;
    }
    JournalPart.Builder key = JournalPart.newBuilder().setSummary(true);
    key.setActionValue(tracker.key.getActionValue()).setUser(tracker.key.getUser());
    if (summaries.size() >= SUMMARIES_MAX && !summaries.containsKey(key.build())) {
      key.clear().setSummary(true).setUser("several users");
    }
    Tracker summary =
        summaries.computeIfAbsent(
            key.build(),
            any -> new Tracker(key.setPrefix(tracker.sharedPrefix()).build(), scope.nanoTime()));
    summary.include(tracker, scope.nanoTime());
    tracker.part.setKeys(0);
    if (!summary.hasEntry()) {
      enter(summary);
    }
  }

  private void received(JournalPart part) {
    if (part.getNode() != node.identity().node()) {
      Tracker same = newestByKey.get(JournalEntry.keyOf(part));
      if (same != null && !part.getEnded()) {
        same.activeNanos = scope.nanoTime();
        // The operation stands out on that node, and its count needs this part too.
        if (!same.hasEntry() && same.askedMagnitude >= 0 && !part.getInvited()) {
          same.part.setInvited(true);
          enter(same);
        }
      }
    } else if (!part.getEnded()) {
      // This node has stopped in the middle of the operation.
      copies.publish(List.of(part.toBuilder().setEnded(true).setUnsure(true).build()));
      log(part);
    }
  }

  private void tick() {
    long now = scope.nanoTime();
    for (Tracker tracker : trackers) {
      if (tracker.idleNanos(now) >= ENDED_NANOS) {
        end(tracker);
      }
    }
    publish(trackers);
    for (Tracker tracker : List.copyOf(trackers)) {
      long idle = Math.min(tracker.idleNanos(now), now - tracker.activeNanos);
      if (idle >= LOGGED_NANOS && tracker.hasEntry() && !tracker.isLogged) {
        tracker.isLogged = true;
        log(tracker.part.build());
      }
      if (idle >= (tracker.hasEntry() ? JournalEntry.GAP_MILLIS * MILLI_NANOS : LOGGED_NANOS)) {
        forget(tracker);
      }
    }
    tickSummaries(now);
    if (!trackers.isEmpty() || !summaries.isEmpty() || !limits.isIdle()) {
      ticks.ringIn(TICK_NANOS);
    }
  }

  private void tickSummaries(long now) {
    if (now - windowNanos >= WINDOW_NANOS) {
      windowNanos = now;
      limits.endWindow();
      summaries.values().forEach(JournalRecorder::end);
      publish(summaries.values());
      summaries.values().forEach(summary -> log(summary.part.build()));
      summaries.clear();
    } else if (now - summariesNanos >= SUMMARY_PAUSE_NANOS) {
      summariesNanos = now;
      publish(summaries.values());
    }
  }

  private static void end(Tracker tracker) {
    tracker.isPublished &= tracker.part.getEnded();
    tracker.part.setEnded(true);
  }

  private void publish(Collection<Tracker> some) {
    List<Tracker> due = some.stream().filter(each -> each.hasEntry() && !each.isPublished).toList();
    if (!due.isEmpty()) {
      long offset = wallMillis() - scope.nanoTime() / MILLI_NANOS;
      copies.publish(due.stream().map(each -> each.publish(offset)).toList());
    }
  }

  /** The windows of the nodes differ, so each logs only its own summaries. */
  private void log(JournalPart own) {
    JournalPart key = JournalEntry.keyOf(own);
    List<JournalPart> related =
        copies.parts().stream()
            .filter(
                part -> part.getSource() == own.getSource() && JournalEntry.keyOf(part).equals(key))
            .filter(part -> !own.getSummary() || part.getId() == own.getId())
            .toList();
    JournalEntry.of(related, any -> false).stream()
        .filter(entry -> entry.parts().stream().anyMatch(part -> part.getId() == own.getId()))
        .filter(entry -> !entry.isHarmless())
        .forEach(log);
  }

  /** The first call starts to read the voters' clocks, so only a first version lacks them. */
  private long wallMillis() {
    for (OpenGroup group : operations.groups()) {
      Optional<Now> now =
          group.raft().status().membership().voters().isEmpty()
              ? Optional.empty()
              : time.now(group.raft());
      // SAFETY entries-have-the-time-of-cuts: a fast clock would name a time after the delete
      if (now.isPresent()) {
        return now.get().earliest();
      }
    }
    return time.localMillis();
  }

  private static ByteString cut(ByteString key) {
    return key.size() <= JournalEntry.KEY_BYTES_MAX
        ? key
        : ByteString.copyFrom(key.substring(0, JournalEntry.KEY_BYTES_MAX).toByteArray());
  }

  private static String cut(String text) {
    return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
  }
}
