package io.flotilla.deploy.data;

import io.flotilla.base.text.Printable;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.IndexStatus;
import io.flotilla.client.blocking.IndexStatus.State;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What an operator can do with the indexes of a table, without their functions. */
@Command(name = "table", description = "Show or drop the indexes of a table.")
public final class TableCommand extends FlotillaCommand {
  private TableCommand(Shell shell) {
    super(shell);
  }

  /** Builds the command with its subcommands. */
  public static CommandLine line(Shell shell) {
    return new CommandLine(new TableCommand(shell))
        .addSubcommand(new Status(shell))
        .addSubcommand(new DropIndex(shell));
  }

  @Override
  public Integer call() {
    throw CommandFailure.usage("table needs a command: status or drop-index");
  }

  /** A command on a table that exists. */
  abstract static class OnTable extends DataCommand {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The table's prefix, as in job/.")
    String prefix = "";

    OnTable(Shell shell) {
      super(shell);
    }

    final void requireTable(FlotillaClient client) {
      if (client.blocking().count(Range.prefix(prefix + "definition/").first(1)) == 0) {
        throw CommandFailure.of(Exit.NO, "no table has the prefix '%s'", Printable.of(prefix));
      }
    }
  }

  @Command(
      name = "status",
      header = "List a table's indexes and their states.",
      description = {
        "List the indexes of a table. Each is ready, building or needs-repair. For an index that"
            + " is not ready, the list shows how many rows its build has passed, and how many the"
            + " table has.",
        "",
        "The exit code is 1 if there is no such table."
      })
  static final class Status extends OnTable {
    @Option(
        names = {"-o", "--output"},
        paramLabel = "table|json",
        description = "Output format (default: table).")
    private Table.Format format = Table.Format.TABLE;

    Status(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) throws IOException {
      requireTable(client);
      List<IndexStatus> indexes =
          client.blocking().table(prefix, Codec.BYTES, Codec.BYTES, List.of()).indexes();
      boolean areReady = indexes.stream().allMatch(index -> index.state() == State.READY);
      long rows = areReady ? 0 : client.blocking().count(Range.prefix(prefix + "row/"));
      Table.of(indexes)
          .column("index", IndexStatus::name)
          .column("unique", IndexStatus::isUnique)
          .column("state", index -> index.state().name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .column(
              "progress",
              index ->
                  index.state() == State.READY ? "" : index.rowsDone() + " of " + rows + " rows")
          .print(shell().out(), format);
      return Exit.DONE;
    }
  }

  @Command(
      name = "drop-index",
      header = "Drop an index of a table.",
      description = {
        "Remove the index NAME and its entries. Queries on it then fail with NO_INDEX, and"
            + " writers no longer need it. Repeat the command after a failure.",
        "",
        "The exit code is 1 if there is no such table or index."
      })
  static final class DropIndex extends OnTable {
    @Parameters(index = "1", paramLabel = "NAME")
    private String name = "";

    DropIndex(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) {
      requireTable(client);
      if (!client.blocking().table(prefix, Codec.BYTES, Codec.BYTES, List.of()).drop(name)) {
        throw CommandFailure.of(Exit.NO, "the table has no index '%s'", name);
      }
      shell().out().println("dropped the index " + name);
      return Exit.DONE;
    }
  }
}
