package io.flotilla.deploy.backup;

import io.flotilla.copies.storage.Encoding;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Option;

/** The options of a command that writes stored files. */
final class EncodingOptions extends KeyOption {
  @Option(names = "--compress", description = "Compress the files with gzip.")
  private boolean compress;

  @Override
  public Encoding encoding(Shell shell) {
    return compress ? super.encoding(shell).compressed() : super.encoding(shell);
  }
}
