package io.flotilla.deploy.cli;

import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.history.HistoryCheck;
import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks a history for linearizability. */
@Command(
    name = "check",
    header = "Check whether a recorded history is linearizable.",
    description = {
      "Check whether a recorded history is linearizable. If it is not, explain the"
          + " violation on one key, in seconds since the first operation.",
      "",
      "The exit code is 0 if it is linearizable, 1 if it is not, and 5 if the check is undecided."
    })
final class CheckCommand extends FlotillaCommand {
  @Parameters(paramLabel = "HISTORY.jsonl", description = "File, pipe, or - for standard input.")
  private String name = "";

  CheckCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    InputFile file = new InputFile(name);
    try (InputStream in = file.open(shell())) {
      Judgement judgement = HistoryCheck.check(in);
      shell().out().println(judgement.text());
      return exit(judgement.kind());
    } catch (IOException malformed) {
      throw CommandFailure.usage("%s: %s", file, Reasons.of(malformed));
    }
  }

  /** The exit code for a verdict. */
  static int exit(Judgement.Kind kind) {
    return switch (kind) {
      case LINEARIZABLE -> Exit.DONE;
      case VIOLATION -> Exit.NO;
      case UNDECIDED -> Exit.UNDECIDED;
    };
  }
}
