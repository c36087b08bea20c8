package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.VersionedValue;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads several keys. */
@Command(
    name = "get-many",
    header = "Print the values of several keys.",
    description =
        "Print the given keys and their values in the format of 'scan'. The exit code is 1"
            + " if any of them does not exist.")
public final class GetManyCommand extends DataCommand {
  @Parameters(arity = "1..*", paramLabel = "KEY")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      description = "Output format (default: table).")
  private Table.Format format = Table.Format.TABLE;

  public GetManyCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    List<ByteString> names = keys.stream().map(Arguments::key).distinct().toList();
    Map<ByteString, VersionedValue> rows = Await.end(client.getAll(names));
    RowPrinter printer = new RowPrinter(shell(), format);
    for (Map.Entry<ByteString, VersionedValue> row : rows.entrySet()) {
      VersionedValue found = row.getValue();
      printer.row(
          new JsonLine.Change(
              row.getKey(), Optional.of(found.storedBytes()), 0, found.isCollection()));
    }
    printer.end();
    return rows.size() == names.size() ? Exit.DONE : Exit.NO;
  }
}
