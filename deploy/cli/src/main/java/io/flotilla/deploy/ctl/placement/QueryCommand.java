package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.MapJson;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** One version of the map. */
@Command(
    name = "query",
    header = "Show which group owns each shard.",
    description = {
      "Show version N of the shard map, with the target, owner and epoch of every shard.",
      "",
      "Without N, or if N is -1 or higher than any version, show the latest map. Version 0"
          + " is the empty map."
    })
public final class QueryCommand extends ListingCommand {
  @Parameters(paramLabel = "N", arity = "0..1", defaultValue = "-1")
  private long version = -1;

  public QueryCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    ShardMap map = await(client.admin().query(version));
    if (isJson()) {
      JsonText.print(shell().out(), json -> MapJson.write(json, map));
      return Exit.DONE;
    }
    shell().out().println("map version " + map.version());
    for (GroupMembers group : map.groups().values()) {
      shell()
          .print(
              "group %d on nodes %s",
              group.gid(),
              String.join(",", group.nodeIds().stream().map(String::valueOf).toList()));
    }
    print(MapJson.shards(map));
    return Exit.DONE;
  }
}
