package io.flotilla.deploy.server.log;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Gives the lines of standard error their priorities in systemd's journal; see sd-daemon(3). */
public final class SystemdJournal {
  /** The levels of syslog(3). */
  public static final int ERROR = 3;

  public static final int WARNING = 4;

  private SystemdJournal() {}

  /**
   * Whether the journal reads this process's standard error. The variable alone does not show that,
   * because a child inherits it even if its output goes elsewhere.
   */
  public static boolean readsStandardError(Map<String, String> env) {
    String stream = env.get("JOURNAL_STREAM");
    if (stream == null) {
      return false;
    }
    try {
      Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/2"), "unix:dev,ino");
      return stream.equals(file.get("dev") + ":" + file.get("ino"));
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  /** Marks every line, because the journal makes an entry of each, also in a stack trace. */
  public static String marked(int priority, String text) {
    return text.lines().map(line -> "<" + priority + ">" + line + "\n").collect(joining());
  }
}
