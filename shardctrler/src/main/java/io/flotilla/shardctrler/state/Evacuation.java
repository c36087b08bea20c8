package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.internal.v1.EvacuateRequest;
import io.flotilla.internal.v1.LostGroup;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Ack;
import io.flotilla.shardctrler.command.CtrlCommand.Assign;
import io.flotilla.shardctrler.command.MoveStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Plans how the shards leave groups that have lost their majority. They leave by ordinary moves:
 * the recovery tool sends the rows, and these steps acknowledge what the lost groups cannot.
 *
 * <p>Every command here exists on the first feature level, because dead nodes keep the level from
 * rising. Pure: a view of one state and one request.
 */
public final class Evacuation {
  /** The steps, in order. Each is planned from the state that the step before has left. */
  public static final List<Function<Evacuation, List<CtrlCommand>>> STEPS =
      List.of(
          Evacuation::join,
          Evacuation::leave,
          Evacuation::restart,
          Evacuation::acknowledge,
          Evacuation::assign,
          Evacuation::start);

  /** Shards that are copied out of lost groups at once. */
  private static final int COPIES_MAX = 8;

  private final ControllerState state;
  private final EvacuateRequest request;

  /** The lost groups that are still in the map, by gid. */
  private final TreeMap<Integer, GroupMembers> lost = new TreeMap<>();

  /** The other groups that do not leave. */
  private final SortedSet<Integer> staying;

  /** The staying groups that serve. */
  private final TreeSet<Integer> receivers;

  public Evacuation(ControllerState state, EvacuateRequest request) {
    this.state = state;
    this.request = request;
    for (LostGroup named : request.getGroupsList()) {
      GroupMembers group = state.map().groups().get(named.getGid());
      if (group != null && group.incarnation() == named.getIncarnation()) {
        lost.put(group.gid(), group);
      }
    }
    this.staying = state.staying();
    staying.removeAll(lost.keySet());
    this.receivers = new TreeSet<>(staying);
    receivers.retainAll(new TreeSet<>(request.getServingList()));
  }

  /** The moves whose targets wait for the rows of a lost group. */
  public List<Move> copies() {
    return state.moves().stream()
        .filter(move -> move.phase() == Move.Phase.COPY && isEvacuated(move.from()))
        .toList();
  }

  /** What has to happen next, for the operator. */
  public String waiting() {
    if (receivers.isEmpty()) {
      return "no group that can take shards has a majority";
    }
    return state.moves().stream()
        .filter(move -> isEvacuated(move.from()) || isEvacuated(move.to()))
        .findFirst()
        .map(move ->
            String.format(
                Locale.ROOT,
                "move %d of shard %d waits for group %d",
                move.id(),
                move.shard(),
                isEvacuated(move.to()) ? move.from() : move.to()))
        .orElse("the controller starts no move");
  }

  /** Creates a group on the spare nodes if no group can take shards, and none is starting there. */
  private List<CtrlCommand> join() {
    List<NodeAddress> spare = state.nodes.values().stream().filter(this::isSpare).toList();
    boolean isStarting =
        staying.stream().anyMatch(gid -> spare.containsAll(state.group(gid).orElseThrow().nodes()));
    if (lost.isEmpty() || !receivers.isEmpty() || spare.isEmpty() || isStarting) {
      return List.of();
    }
    int gid = 1;
    while (state.incarnations.containsKey(gid)) {
      gid++;
    }
    int voters = lost.values().stream().mapToInt(group -> group.founders().size()).max().orElse(1);
    TreeMap<Integer, Integer> byProcess = new TreeMap<>();
    spare.forEach(each -> byProcess.putIfAbsent(state.processOf(each.node()), each.node()));
    List<Integer> nodes = byProcess.values().stream().limit(voters).toList();
    return List.of(new CtrlCommand.Join(List.of(new CtrlCommand.NewGroup(gid, nodes)), true));
  }

  private boolean isSpare(NodeAddress address) {
    int node = address.node();
    return request.getSpareList().contains(node)
        && !state.withoutData.contains(node)
        && !state.outdated.contains(node)
        && !state.replacements.drained.contains(node);
  }

  /** Records the decision. A leave also aborts the copies to these groups. */
  private List<CtrlCommand> leave() {
    if (receivers.isEmpty() || state.leaving.containsAll(lost.keySet())) {
      return List.of();
    }
    // A rebalance would also give shards to staying groups that do not serve.
    boolean hold = !receivers.equals(staying);
    return List.of(new CtrlCommand.Leave(List.copyOf(lost.keySet()), hold, false));
  }

  private List<CtrlCommand> restart() {
    return copies().stream()
        .filter(move -> request.getRestartList().contains(move.id()))
        .<CtrlCommand>map(
            move -> new CtrlCommand.AbortMove(move.id(), "group " + move.from() + " is lost"))
        .toList();
  }

  /** Ends decided moves on the side of the lost groups. The last one removes its group. */
  private List<CtrlCommand> acknowledge() {
    List<Ack> acks = new ArrayList<>();
    for (Move move : state.moves()) {
      boolean isDecided = move.phase() != Move.Phase.COPY;
      if (isDecided && isEvacuated(move.from()) && !move.sourceAcked()) {
        acks.add(new Ack(move.id(), false, move.fromIncarnation(), MoveStats.NONE));
      }
      if (isDecided && isEvacuated(move.to()) && !move.targetAcked()) {
        acks.add(new Ack(move.id(), true, move.toIncarnation(), MoveStats.NONE));
      }
    }
    return acks.isEmpty() ? List.of() : List.of(new CtrlCommand.Acknowledge(acks));
  }

  /** Gives each stranded shard to the receiver with the fewest shards. A pin follows its shard. */
  private List<CtrlCommand> assign() {
    if (receivers.isEmpty()) {
      return List.of();
    }
    TreeMap<Integer, Integer> counts = new TreeMap<>();
    state.map().shards().forEach(entry -> counts.merge(entry.target(), 1, Integer::sum));
    List<Assign> assigns = new ArrayList<>();
    for (int shard : idleShards(this::isStranded)) {
      int gid =
          Collections.min(receivers, Comparator.comparing(each -> counts.getOrDefault(each, 0)));
      counts.merge(gid, 1, Integer::sum);
      assigns.add(new Assign(shard, gid));
    }
    List<Integer> pinned =
        assigns.stream().map(Assign::shard).filter(state.pinned::contains).toList();
    List<CtrlCommand> commands = new ArrayList<>();
    pinned.forEach(shard -> commands.add(new CtrlCommand.Pin(shard, false)));
    commands.add(new CtrlCommand.AssignAll(assigns));
    pinned.forEach(shard -> commands.add(new CtrlCommand.Pin(shard, true)));
    return assigns.isEmpty() ? List.of() : commands;
  }

  private boolean isStranded(ShardEntry entry) {
    return (entry.owner() == 0 || isEvacuated(entry.owner()))
        && !receivers.contains(entry.target());
  }

  /** The move planner starts nothing more with a group that does not answer, so this step does. */
  private List<CtrlCommand> start() {
    List<Integer> shards =
        idleShards(entry -> isEvacuated(entry.owner()) && receivers.contains(entry.target()))
            .stream()
            .limit(Math.max(0, COPIES_MAX - copies().size()))
            .toList();
    return shards.isEmpty() ? List.of() : List.of(new CtrlCommand.StartMoves(shards));
  }

  /** The shards that are in no move and pass {@code test}. */
  private List<Integer> idleShards(Predicate<ShardEntry> test) {
    return IntStream.range(0, state.map().shardCount())
        .filter(shard -> test.test(state.entry(shard)) && state.moveOf(shard).isEmpty())
        .boxed()
        .toList();
  }

  /** Nothing is done in the name of a lost group before the log says that it leaves. */
  private boolean isEvacuated(int gid) {
    return lost.containsKey(gid) && state.leaving.contains(gid);
  }
}
