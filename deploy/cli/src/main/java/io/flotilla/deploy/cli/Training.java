package io.flotilla.deploy.cli;

import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.EmbeddedCluster;
import java.io.IOException;

/** The process that {@link TrainCommand} records: three nodes under the load of a benchmark. */
public final class Training {
  private Training() {}

  /** Takes the duration in seconds. */
  public static void main(String[] arguments) throws IOException {
    Flotilla.configureLibraries();
    double seconds = Double.parseDouble(arguments[0]);
    int exit;
    try (EmbeddedCluster cluster = EmbeddedCluster.open()) {
      cluster.bootstrap();
      exit = load(cluster, "unary", seconds / 6);
      if (exit == Exit.DONE) {
        exit = load(cluster, "library", seconds * 5 / 6);
      }
    }
    System.exit(exit);
  }

  private static int load(EmbeddedCluster cluster, String protocol, double seconds) {
    return new CommandTree(Shell.real())
        .run(
            "bench",
            "--workload=mixed",
            "--keys=10000",
            "--concurrency=256",
            "--warmup=0",
            "--allow-errors",
            // Cold nodes can lose elections, and a preload gives up after three attempts.
            "--no-preload",
            "--protocol=" + protocol,
            "--seconds=" + seconds,
            "--endpoints=" + String.join(",", cluster.endpoints()));
  }
}
