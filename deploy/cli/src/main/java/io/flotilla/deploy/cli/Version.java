package io.flotilla.deploy.cli;

import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/** The versions of Flotilla and Java, for bug reports. */
final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() throws IOException {
    return new String[] {
      "flotilla " + ownVersion(),
      "Java " + Runtime.version() + " of " + System.getProperty("java.vendor")
    };
  }

  private static String ownVersion() throws IOException {
    return Resources.toString(
            Resources.getResource(Version.class, "/version"), StandardCharsets.UTF_8)
        .strip();
  }
}
