package io.flotilla.shardctrler.move;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.call.GroupCalls;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.Applied;
import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.raft.GroupId;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Ack;
import io.flotilla.shardctrler.command.CtrlCommand.Ready;
import io.flotilla.shardctrler.rebalance.ActiveMove;
import io.flotilla.shardctrler.rebalance.MoveLimits;
import io.flotilla.shardctrler.rebalance.MovePlanner;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Drives moves to completion during one leadership of the controller. It acts only on replicated
 * state, so a new leader continues where the old one stopped. All its commands are idempotent.
 * Owned by the loop.
 */
public final class MoveDriver {
  /** How often the target is polled during a copy, in case its report is lost. */
  private static final long POLL_NANOS = 150_000_000L;

  /** A move without progress for this long is stalled and no longer blocks other moves. */
  private static final long STALL_NANOS = 5_000_000_000L;

  /** Up to this many moves, a pass follows an event at once. Only first ownerships exceed it. */
  private static final int PROMPT_MOVES_MAX = 256;

  /** Each further move delays a pass by about ten times its cost in it. */
  private static final long DELAY_NANOS_PER_MOVE = 10_000;

  private static final long WAKE_NANOS_MAX = 1_000_000_000L;
  private static final long RETRY_NANOS = 100_000_000L;
  private static final Backoff BACKOFF = new Backoff(20_000_000L, 1_000_000_000L);

  private final EventLoop loop;
  private final GroupCalls calls;
  private final Supplier<ControllerState> state;
  private final CommandProposer decisions;
  private final Supplier<MoveLimits> limits;
  private final TreeMap<Long, MoveTracker> tracks = new TreeMap<>();
  private final ShardBackoff shardBackoff = new ShardBackoff();

  /**
   * Coalesces events into one pass over all moves and shards. With 16,384 shards, a pass per report
   * would delay a new controller's heartbeats until it lost leadership.
   */
  private final Alarm pass;

  private boolean isStarting;
  private long proposeNanos;

  /**
   * @param loop ends with the leadership. Only a pass sends or proposes, so late replies do
   *     nothing.
   * @param state supplies the current applied state
   * @param decisions the controller's log
   */
  public MoveDriver(
      Scope loop,
      Rpc rpc,
      Supplier<ControllerState> state,
      CommandProposer decisions,
      Supplier<MoveLimits> limits) {
    this.loop = loop;
    this.calls = new GroupCalls(loop, rpc, 500_000_000L);
    this.state = state;
    this.decisions = decisions;
    this.limits = limits;
    this.pass = new Alarm(loop, this::pump);
    this.proposeNanos = loop.nanoTime();
  }

  /** Called at the start, and after entries were applied. */
  public void onApplied() {
    pumpSoon();
  }

  /** Handles a group's unsolicited report about a shard. */
  public void onReport(ShardStatus status) {
    MoveTracker track = tracks.get(status.getStamp().getMove());
    if (track != null) {
      StepOutcome outcome = MoveSteps.readReport(track.move(), status);
      track.hear(outcome, Step.BEGIN_IMPORT, status, loop.nanoTime());
      pumpSoon();
    }
  }

  /** The progress of a move's copy, as last reported to this leader. */
  public Optional<MoveProgress> progress(long move) {
    long now = loop.nanoTime();
    return Optional.ofNullable(tracks.get(move))
        .filter(track -> track.move().phase() == Move.Phase.COPY)
        .map(track -> track.progress(now));
  }

  private void pumpSoon() {
    pass.ringWithin(passDelayNanos());
  }

  private long passDelayNanos() {
    return Math.max(0, tracks.size() - PROMPT_MOVES_MAX) * DELAY_NANOS_PER_MOVE;
  }

  private void pump() {
    long now = loop.nanoTime();
    follow(now);
    tell(now);
    if (now - proposeNanos >= 0) {
      decide(now);
    }
    arm(now);
  }

  /** Updates the tracks from the applied state. */
  private void follow(long now) {
    for (MoveTracker track : List.copyOf(tracks.values())) {
      Move before = track.move();
      if (state.get().move(before.id()).isEmpty()) {
        tracks.remove(before.id());
        if (before.phase() == Move.Phase.COMMITTED) {
          shardBackoff.succeeded(before.shard());
        }
      }
    }
    for (Move move : state.get().moves()) {
      MoveTracker track = tracks.computeIfAbsent(move.id(), id -> new MoveTracker(move, now));
      if (track.move().phase() == Move.Phase.COPY && move.phase() == Move.Phase.ABORTED) {
        shardBackoff.failed(move.shard(), now);
      }
      track.follow(move, now);
    }
  }

  private void tell(long now) {
    Map<GroupId, List<Move>> imports = new TreeMap<>();
    Map<GroupId, List<Move>> activations = new TreeMap<>();
    for (MoveTracker track : List.copyOf(tracks.values())) {
      for (Step step : track.due()) {
        CommandRetry retry = track.retry(step, now);
        if (!retry.isDue(now)) {
          continue;
        }
        retry.sent();
        if (GroupCommands.isShared(step, track.move())) {
          (step == Step.ACTIVATE ? activations : imports)
              .computeIfAbsent(GroupCommands.group(step, track.move()), id -> new ArrayList<>())
              .add(track.move());
        } else {
          send(step, List.of(track.move()));
        }
      }
    }
    imports.values().forEach(moves -> send(Step.BEGIN_IMPORT, moves));
    activations.values().forEach(moves -> send(Step.ACTIVATE, moves));
  }

  private void send(Step step, List<Move> moves) {
    GroupId group = GroupCommands.group(step, moves.get(0));
    Consumer<Optional<Applied>> then =
        answer ->
            answer.ifPresentOrElse(
                applied -> heard(step, moves, applied.getShardsList()),
                () -> unanswered(step, moves));
    GroupMembers members = state.get().map().groups().get(group.gid());
    if (members == null) {
      loop.execute(() -> then.accept(Optional.empty()));
    } else {
      GroupCommands.tell(calls, state.get(), members, GroupCommands.of(step, moves), then);
    }
  }

  private void unanswered(Step step, List<Move> moves) {
    long now = loop.nanoTime();
    for (Move move : moves) {
      trackInPhase(move).ifPresent(track -> track.retry(step, now).unanswered(now, BACKOFF));
    }
    pumpSoon();
  }

  private void heard(Step step, List<Move> moves, List<ShardStatus> statuses) {
    long now = loop.nanoTime();
    TreeMap<Integer, ShardStatus> byShard = new TreeMap<>();
    statuses.forEach(status -> byShard.put(status.getStamp().getShard(), status));
    for (Move move : moves) {
      ShardStatus status = byShard.getOrDefault(move.shard(), ShardStatus.getDefaultInstance());
      trackInPhase(move).ifPresent(track -> heard(step, track, status, now));
    }
    pumpSoon();
  }

  private static void heard(Step step, MoveTracker track, ShardStatus status, long now) {
    StepOutcome outcome = MoveSteps.read(track.move(), step, status);
    track.hear(outcome, step, status, now);
    if (outcome == StepOutcome.NOTHING) {
      track.retry(step, now).failed(now, BACKOFF);
    } else {
      track.retry(step, now).heard(now + POLL_NANOS);
    }
  }

  /** The track of {@code move}, unless its phase has changed since the command was sent. */
  private Optional<MoveTracker> trackInPhase(Move move) {
    return Optional.ofNullable(tracks.get(move.id()))
        .filter(track -> track.move().phase() == move.phase());
  }

  private void decide(long now) {
    List<MoveTracker> committing = new ArrayList<>();
    List<Ready> ready = new ArrayList<>();
    List<MoveTracker> acknowledging = new ArrayList<>();
    List<Ack> acks = new ArrayList<>();
    for (MoveTracker track : List.copyOf(tracks.values())) {
      Move move = track.move();
      if (!track.abortReason().isEmpty()) {
        propose(new CtrlCommand.AbortMove(move.id(), track.abortReason()), List.of(track));
      } else if (track.ready().isPresent()) {
        ready.add(new Ready(move.id(), move.toIncarnation(), track.ready().get()));
        committing.add(track);
      } else if (!track.acks().isEmpty()) {
        acks.addAll(track.acks());
        acknowledging.add(track);
      }
    }
    if (!ready.isEmpty()) {
      propose(new CtrlCommand.CommitMoves(ready), committing);
    }
    if (!acks.isEmpty()) {
      propose(new CtrlCommand.Acknowledge(acks), acknowledging);
    }
    start(now);
  }

  private void start(long now) {
    List<ActiveMove> live =
        tracks.values().stream().map(track -> track.route(now, STALL_NANOS)).toList();
    List<Integer> shards =
        MovePlanner.plan(
            state.get().map(),
            live,
            state.get().leaving(),
            shardBackoff.now(now),
            limits.get().scaledTo(state.get().nodes().size()));
    if (!isStarting && !shards.isEmpty()) {
      isStarting = true;
      propose(new CtrlCommand.StartMoves(shards), List.of());
    }
  }

  private void propose(CtrlCommand command, List<MoveTracker> about) {
    about.forEach(MoveTracker::propose);
    boolean isStart = command instanceof CtrlCommand.StartMoves;
    decisions.propose(
        command,
        isApplied -> {
          about.forEach(track -> track.proposed(isApplied));
          isStarting &= !isStart;
          if (!isApplied) {
            proposeNanos = loop.nanoTime() + RETRY_NANOS;
          }
          pumpSoon();
        });
  }

  private void arm(long now) {
    boolean isIdle = tracks.isEmpty() && shardBackoff.now(now).isEmpty() && now - proposeNanos >= 0;
    if (isIdle) {
      return;
    }
    long delay = WAKE_NANOS_MAX;
    for (MoveTracker track : tracks.values()) {
      for (Step step : track.due()) {
        delay = Math.min(delay, track.retry(step, now).remaining(now));
      }
    }
    if (now - proposeNanos < 0) {
      delay = Math.min(delay, proposeNanos - now);
    }
    pass.ringWithin(Math.max(delay, passDelayNanos()));
  }
}
