package io.flotilla.deploy.ctl.placement;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ByteText;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Leads from keys to their shards, groups and nodes. */
@Command(
    name = "locate",
    header = "Show the shard, group and nodes of a key.",
    description =
        "Show the shard, group and nodes of KEY. It need not exist, and may be just a {tag}. The leader is 0 if none answers. The target differs from the group while the shard moves.")
public final class LocateCommand extends ListingCommand {
  @Parameters(paramLabel = "KEY", arity = "1..*")
  private List<String> keys = List.of();

  public LocateCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    List<ByteString> wanted = keys.stream().map(ByteText::bytes).map(ByteString::copyFrom).toList();
    if (!wanted.stream().allMatch(KeyLimits::isKey)) {
      throw CommandFailure.usage("a key has 1 to %d bytes", KeyLimits.KEY_BYTES_MAX);
    }
    StatusResponse status = awaitController(client.admin().status());
    ShardMap map = awaitController(client.admin().query(-1));
    var groups = Maps.uniqueIndex(status.getGroupsList(), GroupStatusMessage::getGid);
    Table table = new Table("slot", "shard", "group", "target", "leader", "nodes", "key");
    for (ByteString key : wanted) {
      int shard = map.shardOf(key);
      int gid = map.shard(shard).owner();
      GroupStatusMessage group =
          Objects.requireNonNullElse(groups.get(gid), GroupStatusMessage.getDefaultInstance());
      table.row(
          KeySlot.slot(key),
          shard,
          gid,
          map.shard(shard).target(),
          group.getLeader(),
          group.getNodesList(),
          KeyText.of(key));
    }
    print(table);
    return Exit.DONE;
  }
}
