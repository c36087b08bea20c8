package io.flotilla.deploy.cli;

import io.flotilla.base.grpc.NameCache;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.server.log.Logs;

/** The main class. */
public final class Flotilla {
  /**
   * Netty records a stack trace for one buffer in 128, which costs a busy server 3 %. Tests keep it
   * on.
   */
  private static final String LEAK_DETECTION = "io.grpc.netty.shaded.io.netty.leakDetection.level";

  private Flotilla() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    Shell shell = Shell.real();
    configureLibraries();
    int exit = new CommandTree(shell).runTyped(arguments);
    shell.err().flush();
    // A command has closed what it opened; idle network threads would only take time.
    System.exit(exit);
  }

  static void configureLibraries() {
    Logs.silence();
    NameCache.shorten();
    System.getProperties().putIfAbsent(LEAK_DETECTION, "disabled");
  }
}
