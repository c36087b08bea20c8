package io.flotilla.deploy.ctl.recovery;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.EndpointsCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.internal.v1.JournalPart.Action;
import io.flotilla.internal.v1.OrdersReport;
import io.flotilla.shardctrler.rebuild.ControllerRebuild;
import io.flotilla.shardctrler.rebuild.RebuildFailure;
import io.flotilla.shardctrler.rebuild.RebuildPlan;
import java.io.IOException;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Rebuilds a controller that has lost its majority. */
@Command(
    name = "recover-controller",
    header = "Plan or force the recovery of the controller.",
    description = {
      "Show how a controller that has lost its majority would be rebuilt from the state on"
          + " the nodes. The exit code is 1 if the controller has no majority.",
      "",
      "The command changes nothing without --force."
    })
public final class RecoverControllerCommand extends EndpointsCommand {
  @Option(
      names = "--force",
      description = "Rebuild the controller; if interrupted, run the command again.")
  private boolean force;

  @Option(
      names = "--lost",
      split = ",",
      paramLabel = "NODE",
      description =
          "With --force: all missing nodes, which must never start on their old data again.")
  private List<Integer> lost = new ArrayList<>();

  @Option(
      names = "--on",
      split = ",",
      paramLabel = "NODE",
      description = "Nodes for the new controller (default: three, spread over zones).")
  private List<Integer> holders = new ArrayList<>();

  @Mixin private final StandbyAdvice standbys = new StandbyAdvice();

  public RecoverControllerCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    ClientConfig config;
    try (FlotillaClient client = FlotillaClient.connect(config())) {
      config = configOf(client);
    }
    standbys.ask(config).forEach(line -> shell().say("%s", line));
    Optional<RebuildPlan> found = execute(config);
    PrintStream out = shell().out();
    if (found.isEmpty()) {
      out.println("the controller has a majority; nothing was changed");
      return Exit.DONE;
    }
    RebuildPlan plan = found.get();
    groups(plan).print(out, Table.Format.TABLE);
    List<NodeAddress> seats = plan.state().seats().members().nodes();
    String where = "on nodes " + list(plan.state().seats().members().nodeIds());
    if (!force) {
      String missing = plan.lostNodes().isEmpty() ? "" : " --lost " + list(plan.lostNodes());
      out.println("the controller has no majority; nothing was changed");
      out.println("to rebuild it " + where + ", add: --force" + missing);
      return Exit.NO;
    }
    List<String> addresses = seats.stream().map(NodeAddress::client).toList();
    awaitLeader(addresses, "the controller is rebuilt " + where);
    List<String> named = seats.stream().map(seat -> seat.node() + "=" + seat.client()).toList();
    out.println("the controller runs " + where + "; set 'controllers' to " + list(named));
    OrdersReport orders = plan.state().orders();
    out.println(
        orders.getPlacement().getEnabled()
            ? "placement is on"
            : "placement is off; 'ctl placement enable' turns it on");
    out.println(
        orders.getMapVersion() > 0
            ? "pins and drains are kept; rerun any leave, replace or rebalance that was"
                + " under way"
            : "rerun any pin, drain, leave, replace or rebalance that was in effect, and"
                + " set the leader zones again if you had any");
    if (!plan.lostGroups().isEmpty()) {
      out.println(
          "groups " + list(plan.lostGroups()) + " have no majority: run flotilla ctl recover");
    }
    return Exit.DONE;
  }

  private Optional<RebuildPlan> execute(ClientConfig config) {
    CompletableFuture<Optional<RebuildPlan>> defect = new CompletableFuture<>();
    try (ThreadEventLoop loop =
            new ThreadEventLoop("flotilla-rebuild", defect::completeExceptionally);
        GrpcRpc rpc = openRpc()) {
      ControllerRebuild rebuild =
          new ControllerRebuild(new ClientSeams(loop, rpc, new SecureRandom()), config, holders);
      shell().err().println("asking every node; an unresponsive one takes as long as --timeout");
      return (force ? rebuild.run(lost, shell().err()::println) : rebuild.plan())
          .applyToEither(defect, plan -> plan)
          .join();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof FlotillaException denied) {
        throw denied;
      }
      throw failure.getCause() instanceof RebuildFailure known ? told(known) : failure;
    }
  }

  private void awaitLeader(List<String> addresses, String result) {
    try (FlotillaClient client =
        FlotillaClient.connect(
            ClientConfig.of(addresses).withTls(tls()).withDeadline(timeout()).withoutFollowing())) {
      Await.end(client.admin().query(-1));
      notice(client, Action.RECOVER_CONTROLLER)
          .send(ByteString.EMPTY, result, OptionalLong.empty());
    } catch (FlotillaException silent) {
      throw CommandFailure.of(
          Exit.UNKNOWN, "the new controller has no leader yet; see flotilla ctl status");
    }
  }

  private static CommandFailure told(RebuildFailure failure) {
    String reason = Reasons.of(failure);
    return switch (failure.kind()) {
      case REFUSED -> CommandFailure.of(Exit.NO, "%s; nothing was changed", reason);
      case UNAVAILABLE -> CommandFailure.of(Exit.UNAVAILABLE, "%s; nothing was changed", reason);
      case UNFINISHED -> CommandFailure.of(Exit.UNKNOWN, "%s; run this command again", reason);
    };
  }

  private static Table groups(RebuildPlan plan) {
    Table table = new Table("group", "nodes", "majority", "shards", "unfinished_moves");
    ShardMap map = plan.state().map();
    map.groups()
        .forEach((gid, group) ->
            table.row(
                gid,
                group.nodeIds(),
                !plan.lostGroups().contains(gid),
                map.shards().stream().filter(shard -> shard.owner() == gid).count(),
                plan.state().moves().stream().filter(move -> move.involves(gid)).count()));
    return table;
  }

  private static String list(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(","));
  }
}
