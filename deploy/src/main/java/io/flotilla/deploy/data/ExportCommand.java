package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.shell.ClientCommand;
import io.flotilla.deploy.shell.Exit;
import io.flotilla.deploy.shell.Progress;
import io.flotilla.deploy.shell.Shell;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes every record as jsonl, sorted by the unsigned bytes of its key. */
@Command(
    name = "export",
    description =
        "Write every record as a line of JSON, sorted by the unsigned bytes of the key;"
            + " import reads this format.")
public final class ExportCommand extends ClientCommand {
  private static final int PAGE_ROWS = 1_000;

  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that start with P.")
  private String prefix = "";

  public ExportCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    ScanRequest.Builder scan =
        ScanRequest.newBuilder().setPrefix(Arguments.key(prefix)).setLimit(PAGE_ROWS);
    Progress progress = new Progress(shell(), "records");
    PrintStream out = shell().out();
    long records = 0;
    CompletableFuture<ScanResponse> next = client.scan(scan.build());
    boolean more = true;
    while (more) {
      ScanResponse page = await(next);
      more = page.getMore();
      if (more) {
        // Fetch the next page while this one is written.
        next = client.scan(scan.setAfter(page.getRows(page.getRowsCount() - 1).getKey()).build());
      }
      for (KeyValue row : page.getRowsList()) {
        JsonLine.write(
            out,
            new JsonLine.Change(row.getKey(), Optional.of(row.getValue()), row.getExpiresAtMs()));
        out.write('\n');
      }
      out.flush();
      records += page.getRowsCount();
      progress.at(records, 0);
    }
    progress.end("exported", records);
    return Exit.DONE;
  }
}
