package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Moves one shard to a group. */
@Command(
    name = "move",
    header = "Move a shard to another group.",
    description =
        "Move SHARD to group GID while it keeps serving, apart from a brief pause at the handover.")
public final class MoveCommand extends WaitingCommand {
  @Parameters(index = "0", paramLabel = "SHARD", converter = ShardNumber.class)
  private int shard;

  @Parameters(index = "1", paramLabel = "GID")
  private int gid;

  public MoveCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    long version = await(client.admin().move(shard, gid)).getVersion();
    changed(
        client,
        version,
        map -> shard < map.shardCount() && map.shard(shard).owner() == map.shard(shard).target());
    if (isWaiting()) {
      requireArrived(await(client.admin().query(-1)).shard(shard).owner());
    }
    return Exit.DONE;
  }

  /** The move may have been cancelled or superseded. */
  private void requireArrived(int owner) {
    if (owner != gid) {
      throw CommandFailure.of(
          Exit.NO, "shard %d is with group %d; 'ctl moves --all' says why", shard, owner);
    }
  }
}
