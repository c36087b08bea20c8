package io.flotilla.deploy.residents;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.shardkv.recovery.Recovery;
import io.flotilla.shardkv.recovery.RecoveryListener;
import io.flotilla.shardkv.recovery.RecoveryOrder;
import io.flotilla.shardkv.recovery.RecoverySeams;
import io.flotilla.shardkv.recovery.SaveDirectory;
import io.flotilla.shardkv.recovery.SavedShards;
import io.flotilla.sim.SimNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** {@code ctl recover --force all}, which saves the shards on the disk of its own machine. */
record ForcedRecovery(SimNode machine) implements SaveDirectory, RecoveryListener {
  /** Returns the groups that still have no majority. */
  static List<Integer> run(SimSite site) {
    ForcedRecovery command = new ForcedRecovery(site.cluster.simulation().node("recovery"));
    ClientSeams network =
        site.cluster.seams(command.machine, command.machine.loop("client"), rpc -> rpc);
    RecoverySeams seams =
        new RecoverySeams(
            FlotillaClient.over(network, ClientConfig.of(site.cluster.addresses())),
            network,
            call -> site.until("a call ends", call::isDone));
    try {
      return new Recovery(seams, command)
          .run(new RecoveryOrder(List.of(), Optional.of(command), false, Site.DEADLINE.toNanos()));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public String name() {
    return machine.name();
  }

  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public Disk open() {
    return machine.disk();
  }

  @Override
  public void export(SavedShards savedShards, RecoveryPlan plan, ShardMap map) {}

  @Override
  public void say(String line) {}

  @Override
  public void givenUp(int gid, long mapVersion) {}
}
