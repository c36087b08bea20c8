package io.flotilla.deploy.playground;

import io.flotilla.deploy.command.Await;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a process suspended, but not beyond the end of this one.
 *
 * <p>A server exits when its input ends, but a suspended one cannot notice that. So the shell that
 * sends SIGSTOP then waits on a pipe that only this process holds, and sends SIGCONT when the pipe
 * ends. Java has no API for these signals, and small images lack the programs {@code kill} and
 * {@code ps}, but every shell has its own {@code kill}.
 */
final class Freeze {
  /** A signal for the whole process group must not end the shell. */
  private static final String HOLD =
      "trap '' HUP INT TERM; kill -s STOP \"$1\" && { read -r end; kill -s CONT \"$1\"; }";

  private static final long POLL_MILLIS = 2;

  private final long pid;
  private final Process shell;

  Freeze(long pid) throws IOException {
    this.pid = pid;
    this.shell = shell(HOLD, pid);
  }

  /** Sends SIGCONT, and returns whether the process exists. */
  static boolean resume(long pid) throws IOException {
    return shell("kill -s CONT \"$1\"", pid).onExit().join().exitValue() == 0;
  }

  /**
   * Waits until the process has stopped. SIGSTOP takes effect only once the thread that receives it
   * is scheduled. On a busy machine, the other threads can acknowledge writes until then.
   */
  boolean takesHold(long seconds) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (shell.isAlive() && System.nanoTime() - deadline < 0) {
      if (state().startsWith("T")) {
        return true;
      }
      Await.pause(POLL_MILLIS);
    }
    return false;
  }

  /** Returns when the shell has ended, so that its SIGCONT cannot undo a later freeze. */
  void release() {
    try {
      shell.getOutputStream().close();
    } catch (IOException gone) {
      shell.destroyForcibly();
    }
    shell.onExit().join();
  }

  /** Systems without Linux's /proc, such as macOS, always have ps. */
  private String state() throws IOException {
    Path stat = Path.of("/proc", Long.toString(pid), "stat");
    if (Files.exists(Path.of("/proc/self/stat"))) {
      String line = Files.exists(stat) ? Files.readString(stat, StandardCharsets.ISO_8859_1) : "";
      // The state follows the program's name, which is in parentheses and may contain some.
      return line.substring(line.lastIndexOf(')') + 1).strip();
    }
    Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid)).start();
    return new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  private static Process shell(String script, long pid) throws IOException {
    return new ProcessBuilder("/bin/sh", "-c", script, "flotilla-freeze", Long.toString(pid))
        .redirectOutput(Redirect.DISCARD)
        .redirectError(Redirect.DISCARD)
        .start();
  }
}
