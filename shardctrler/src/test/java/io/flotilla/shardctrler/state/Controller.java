package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Ack;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlCommand.Ready;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Changed;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import io.flotilla.shardctrler.command.MoveStats;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A controller without a log, with helpers for tests. Every command is encoded and decoded. */
final class Controller {
  static final int SHARDS = 16;
  static final int NODES = 9;

  final ControllerMachine machine = new ControllerMachine("", SHARDS, FeatureLevel.LATEST);

  Controller() {
    for (int node = 1; node <= NODES; node++) {
      changed(new CtrlCommand.Register(address(node), "", true, FeatureLevel.LATEST, "", 0));
    }
  }

  static NodeAddress address(int node) {
    return new NodeAddress(node, 100 + node, "n" + node + ":1", "n" + node + ":2");
  }

  static NewGroup group(int gid) {
    return new NewGroup(
        gid, List.of(1 + gid % NODES, 1 + (gid + 1) % NODES, 1 + (gid + 2) % NODES));
  }

  ControllerState state() {
    return machine.state();
  }

  CtrlResult apply(CtrlCommand command) {
    return machine.apply(CommandCodec.encode(command));
  }

  long changed(CtrlCommand command) {
    CtrlResult result = apply(command);
    assertThat(result).isInstanceOf(Changed.class);
    return ((Changed) result).version();
  }

  /** Expects a refusal that changes nothing. */
  String refused(CtrlCommand command) {
    var before = machine.encode();
    CtrlResult result = apply(command);
    assertThat(result).isInstanceOf(Refused.class);
    assertThat(machine.encode()).isEqualTo(before);
    return ((Refused) result).reason();
  }

  long join(Integer... gids) {
    return changed(
        new CtrlCommand.Join(Arrays.stream(gids).map(Controller::group).toList(), false));
  }

  long leave(Integer... gids) {
    return changed(new CtrlCommand.Leave(List.of(gids), false, false));
  }

  /** Starts all due moves and completes every live move. */
  void settle() {
    for (int round = 0; round < 3; round++) {
      List<Integer> all = new ArrayList<>();
      for (int shard = 0; shard < SHARDS; shard++) {
        all.add(shard);
      }
      changed(new CtrlCommand.StartMoves(all));
      commitAll();
      acknowledgeAll();
    }
    assertThat(state().moves()).isEmpty();
  }

  void commitAll() {
    changed(
        new CtrlCommand.CommitMoves(
            state().moves().stream()
                .map(move -> new Ready(move.id(), move.toIncarnation(), MoveStats.NONE))
                .toList()));
  }

  void acknowledgeAll() {
    List<Ack> acks = new ArrayList<>();
    for (Move move : state().moves()) {
      acks.add(new Ack(move.id(), true, move.toIncarnation(), MoveStats.NONE));
      acks.add(new Ack(move.id(), false, move.fromIncarnation(), MoveStats.NONE));
    }
    changed(new CtrlCommand.Acknowledge(acks));
  }

  Move start(int shard) {
    changed(new CtrlCommand.StartMoves(List.of(shard)));
    return state().moveOf(shard).orElseThrow();
  }

  ShardEntry entry(int shard) {
    return state().map().shard(shard);
  }

  List<Integer> targets() {
    return state().map().shards().stream().map(ShardEntry::target).toList();
  }

  List<Integer> owners() {
    return state().map().shards().stream().map(ShardEntry::owner).toList();
  }
}
