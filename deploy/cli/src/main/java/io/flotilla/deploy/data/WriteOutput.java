package io.flotilla.deploy.data;

import io.flotilla.client.PutResult;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Option;

/** Reports the result of a write. */
final class WriteOutput {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "raw|json",
      description =
          "Output format; json prints whether the write was applied, and the key's version.")
  private ValueFormat format = ValueFormat.RAW;

  /** Returns the exit code. */
  int report(PutResult result, Shell shell) {
    if (format == ValueFormat.JSON) {
      shell
          .out()
          .println("{\"stored\":" + result.stored() + ",\"version\":" + result.version() + "}");
    }
    return result.stored() ? Exit.DONE : Exit.NO;
  }
}
