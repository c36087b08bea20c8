package io.flotilla.deploy.cli;

import io.flotilla.bench.simulation.lab.Lab;
import io.flotilla.bench.simulation.lab.LabOptions;
import io.flotilla.bench.simulation.lab.LabScenario;
import io.flotilla.bench.simulation.lab.Policy;
import io.flotilla.bench.simulation.lab.Story;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the labs on Raft and on shards, or plays one. */
@Command(
    name = "lab",
    header = "Step through a Raft or sharding lesson.",
    description = {
      "Learn Raft and sharding from scenarios that run the real code in simulation. Each"
          + " scenario is printed step by step, with an explanation of its outcome.",
      "",
      "Without NAME, list the scenarios. For a guided tour, see docs/start/labs.md."
    })
final class LabCommand extends FlotillaCommand {
  @Parameters(paramLabel = "NAME", arity = "0..1", description = "Scenario to run.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed, for scenarios that use one (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--policy",
      paramLabel = "POLICY",
      description = "For split-brain: show only this two-server policy, any or all.")
  private Optional<Policy> policy = Optional.empty();

  LabCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    if (name.isEmpty()) {
      Table table = new Table("NAME", "SHOWS");
      Lab.scenarios().forEach(each -> table.row(each.name(), each.claim()));
      table.print(shell().out(), Table.Format.TABLE);
      return Exit.DONE;
    }
    LabScenario scenario =
        Lab.find(name.get())
            .orElseThrow(() ->
                CommandFailure.usage(
                    "there is no situation \"%s\"; there are: %s", name.get(), names()));
    if (policy.isPresent() && !scenario.name().equals("split-brain")) {
      throw CommandFailure.usage("--policy belongs to split-brain");
    }
    scenario.tell(new Story(shell().out()), new LabOptions(seed, policy));
    return Exit.DONE;
  }

  private static String names() {
    return Lab.scenarios().stream().map(LabScenario::name).collect(Collectors.joining(", "));
  }
}
