package io.flotilla.bench.simulation.cluster;

import io.flotilla.raft.Entry;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.transport.Frame;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Stamp;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/** Reports two steps of each move, when the source's leader first sends them to its followers. */
public final class MoveTap implements SimCluster.Tap {
  private final IntConsumer onExport;
  private final BiConsumer<ClusterNode, Stamp> onFreeze;
  private final TreeSet<Long> exported = new TreeSet<>();
  private final TreeSet<Long> frozen = new TreeSet<>();

  /**
   * @param onExport gets the shard whose copy is about to begin
   * @param onFreeze gets the leader and the move whose shard is about to freeze
   */
  public MoveTap(IntConsumer onExport, BiConsumer<ClusterNode, Stamp> onFreeze) {
    this.onExport = onExport;
    this.onFreeze = onFreeze;
  }

  @Override
  public void sent(ClusterNode from, Frame.Item item) {
    if (item.message() instanceof Message.AppendEntries append
        && !item.group().equals(ControllerRole.GROUP)) {
      for (Entry entry : append.entries()) {
        if (entry.kind() == Entry.Kind.COMMAND) {
          KvCommandCodec.decode(entry.data()).ifPresent(command -> proposed(from, command));
        }
      }
    }
  }

  private void proposed(ClusterNode leader, KvCommand command) {
    if (command instanceof KvCommand.BeginExport begin && exported.add(begin.stamp().move())) {
      onExport.accept(begin.stamp().shard());
    } else if (command instanceof KvCommand.Freeze freeze && frozen.add(freeze.stamp().move())) {
      onFreeze.accept(leader, freeze.stamp());
    }
  }
}
