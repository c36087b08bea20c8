package io.flotilla.deploy.command;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Ends the program if this process dies without doing so, as after KILL.
 *
 * <p>A shell waits on a pipe that only this process holds. It reads the program's process id there.
 * When the pipe ends, the shell becomes a JVM that runs {@link #main}. A shell alone has no
 * portable way to find the program's children, and a JVM would be costly to keep waiting.
 */
final class Guard {
  /** A signal for the whole process group must not end the shell. */
  private static final String SCRIPT =
      "trap '' HUP INT TERM; read -r pid && ! read -r end && exec \"$@\" \"$pid\"";

  private final Optional<Process> shell;

  /** The guard does nothing on a system without a shell. */
  Guard(Duration grace) {
    this.shell = start(grace);
  }

  /** The arguments are the grace and the program's process id. */
  public static void main(String[] arguments) {
    ChildProcess.end(ProcessHandle.of(Long.parseLong(arguments[1])), Duration.parse(arguments[0]));
  }

  void watch(Process program) {
    try {
      if (shell.isPresent()) {
        // The program is unguarded until this is sent, and the first + of strings takes long.
        OutputStream pipe = shell.get().getOutputStream();
        pipe.write(Long.toString(program.pid()).getBytes(StandardCharsets.US_ASCII));
        pipe.write('\n');
        pipe.flush();
      }
    } catch (IOException gone) {
      // Somebody has killed the shell. The program runs on without a guard.
    }
  }

  /** The program has ended, or has never begun. */
  void dismiss() {
    // Process.destroyForcibly would also close the pipe.
    shell.ifPresent(running -> running.toHandle().destroyForcibly());
  }

  private static Optional<Process> start(Duration grace) {
    ProcessBuilder builder =
        new ProcessBuilder(
            "/bin/sh",
            "-c",
            SCRIPT,
            "flotilla-lock-guard",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx32m",
            "-cp",
            System.getProperty("java.class.path"),
            Guard.class.getName(),
            grace.toString());
    // The user's options may contradict these, or open a port.
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
    try {
      return Optional.of(
          builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start());
    } catch (IOException noShell) {
      return Optional.empty();
    }
  }
}
