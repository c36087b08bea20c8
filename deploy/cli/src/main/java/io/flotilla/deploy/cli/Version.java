package io.flotilla.deploy.cli;

import io.flotilla.deploy.command.Origins;
import java.io.IOException;
import picocli.CommandLine.IVersionProvider;

/** The versions of Flotilla and Java, for bug reports. */
final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() throws IOException {
    return new String[] {
      "flotilla " + Origins.release(),
      "Java " + Runtime.version() + " of " + System.getProperty("java.vendor")
    };
  }
}
