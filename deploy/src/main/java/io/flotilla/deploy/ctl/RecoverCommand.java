package io.flotilla.deploy.ctl;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.ReplicaState;
import io.flotilla.deploy.data.Salvage;
import io.flotilla.deploy.shell.Await;
import io.flotilla.deploy.shell.CommandFailure;
import io.flotilla.deploy.shell.Exit;
import io.flotilla.deploy.shell.Shell;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What is left of groups that have lost their majority. */
@Command(
    name = "recover",
    description =
        "Say for each group which replicas can be reached, whose log is the most advanced, and what"
            + " would be lost or could split if it went on without the others; exit code 1 if one"
            + " has no majority. Changes nothing unless told --force.")
final class RecoverCommand extends ListingCommand {
  private static final long PAUSE_MILLIS = 100;

  @Option(
      names = "--force",
      paramLabel = "GID",
      description =
          "Give this group up for good: save what the most advanced replica that can be reached"
              + " has, let other groups own the shards, and put the records back. Only if the"
              + " missing nodes will never return; replicas on them are removed if they do.")
  private Optional<Integer> force = Optional.empty();

  @Option(
      names = "--save",
      paramLabel = "DIR",
      description = "Where --force saves the records first; must be empty or absent, and is kept.")
  private Optional<Path> save = Optional.empty();

  @Option(
      names = "--nothing-left",
      description =
          "With --force and without --save: although no replica can be reached. The records of the"
              + " group are lost, and its shards begin anew, empty.")
  private boolean nothingLeft;

  RecoverCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    ShardMap map = await(client.admin().query(-1));
    Map<Integer, List<ReplicaState>> byNode = ask(client, map);
    if (force.isPresent()) {
      GroupMembers group = map.groups().get(force.get());
      if (group == null) {
        throw CommandFailure.usage("there is no group %d", force.get());
      }
      Prospect prospect = new Prospect(group, byNode);
      if (nothingLeft) {
        return giveUp(client, group, prospect);
      }
      if (save.isEmpty()) {
        throw CommandFailure.usage("--force needs --save DIR: the records are saved there first");
      }
      return recover(client, map, group, prospect);
    }
    Table table =
        new Table(
            "group",
            "node",
            "reachable",
            "leader",
            "term",
            "last_term",
            "last_index",
            "applied",
            "prospect");
    boolean isSound = true;
    for (GroupMembers group : map.groups().values()) {
      Prospect prospect = new Prospect(group, byNode);
      isSound &= prospect.hasMajority();
      String text = prospect.text();
      for (int node : group.nodeIds()) {
        Optional<ReplicaState> replica = prospect.on(node);
        table.row(
            group.gid(),
            node,
            replica.isPresent(),
            replica.map(ReplicaState::isLeader).orElse(false),
            replica.map(ReplicaState::term).orElse(0L),
            replica.map(ReplicaState::lastTerm).orElse(0L),
            replica.map(ReplicaState::lastIndex).orElse(0L),
            replica.map(ReplicaState::applied).orElse(0L),
            text);
        text = isJson() ? text : "";
      }
    }
    print(table);
    return isSound ? Exit.DONE : Exit.NO;
  }

  /** Without this a group of which nothing is left would keep its shards for ever. */
  private int giveUp(FlotillaClient client, GroupMembers group, Prospect prospect) {
    if (prospect.best().isPresent()) {
      throw CommandFailure.of(
          Exit.NO,
          "group %d: node %d has a replica: use --save DIR; nothing was changed",
          group.gid(),
          prospect.best().get());
    }
    abandon(client, group.gid(), "no replica was left");
    return Exit.DONE;
  }

  private void abandon(FlotillaClient client, int gid, String reason) {
    long version = await(client.admin().abandon(gid, reason)).getVersion();
    shell().out().printf(Locale.ROOT, "group %d is given up, map version %d%n", gid, version);
  }

  private int recover(FlotillaClient client, ShardMap map, GroupMembers group, Prospect prospect)
      throws IOException {
    int gid = group.gid();
    if (prospect.hasMajority() || prospect.best().isEmpty()) {
      throw CommandFailure.of(Exit.NO, "group %d: %s; nothing was changed", gid, prospect.text());
    }
    int best = prospect.best().get();
    NodeAddress survivor =
        group.nodes().stream().filter(node -> node.node() == best).findFirst().orElseThrow();
    Path directory = save.orElseThrow();
    Salvage salvage = new Salvage(client, directory, shell());
    String cluster = await(client.admin().status()).getCluster();
    Set<Integer> shards = salvage.save(cluster, map, group, survivor);
    abandon(client, gid, "no majority; its records were saved from node " + best);
    if (map.groups().size() == 1) {
      shell()
          .out()
          .printf(
              Locale.ROOT,
              "no group is left: make one with ctl join, then ctl restore %s%n",
              directory);
      return Exit.DONE;
    }
    awaitOwners(client, shards);
    salvage.putBack();
    return Exit.DONE;
  }

  private void awaitOwners(FlotillaClient client, Set<Integer> shards) {
    ShardMap map = await(client.admin().query(-1));
    while (!shards.stream().allMatch(isOwned(map))) {
      pause();
      map = await(client.admin().query(-1));
    }
  }

  private static Predicate<Integer> isOwned(ShardMap map) {
    return shard -> map.shard(shard).owner() != 0;
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw CommandFailure.of(
          Exit.UNKNOWN, "interrupted; restore the saved directory with ctl restore --force");
    }
  }

  /** All nodes at once: those that are gone take their time to be silent. */
  private static Map<Integer, List<ReplicaState>> ask(FlotillaClient client, ShardMap map) {
    TreeMap<Integer, CompletableFuture<List<ReplicaState>>> asked = new TreeMap<>();
    for (GroupMembers group : map.groups().values()) {
      for (NodeAddress node : group.nodes()) {
        asked.computeIfAbsent(node.node(), id -> client.replicas().replicas(node));
      }
    }
    TreeMap<Integer, List<ReplicaState>> answered = new TreeMap<>();
    asked.forEach(
        (node, answer) -> answered.put(node, Await.end(answer.exceptionally(silent -> List.of()))));
    return answered;
  }
}
