package io.flotilla.deploy.plan;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ChildProcess;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Runs the user's shell commands. Values reach them only as variables. One thread at a time. */
final class UserShell {
  private static final Duration GRACE = Duration.ofSeconds(2);
  private static final int OUTPUT_BYTES_MAX = 8 << 10;
  private static final int QUOTED_BYTES_MAX = 300;
  private static final String OUTCOME = "DRILL_OUTCOME";

  private final Map<String, String> environment;
  private final Map<String, String> own;
  private final Path log;

  /**
   * @param cluster the variables that lead to the drill's cluster; an empty value removes one
   * @param log gets the output. A pipe would break under a server that a command leaves running.
   */
  UserShell(Map<String, String> environment, Map<String, String> cluster, Path log) {
    this.environment = environment;
    this.own = new TreeMap<>(cluster);
    this.log = log;
  }

  /** Tells all later commands how the steps have ended. */
  void tellOutcome(String outcome) {
    own.put(OUTCOME, outcome);
  }

  /**
   * Runs one copy of the command for each set of variables. They run together, because the start of
   * one node may wait for the others. An interrupt ends them and their children.
   */
  void run(String command, List<Map<String, String>> copies) throws IOException {
    Files.writeString(
        log, "$ " + command + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    long outputStart = outputEnd();
    List<ChildProcess> programs = new ArrayList<>();
    List<CompletableFuture<Integer>> exits = new ArrayList<>();
    try {
      for (Map<String, String> variables : copies) {
        ChildProcess program = new ChildProcess(List.of("/bin/sh", "-c", command), environment);
        programs.add(program);
        exits.add(program.start(builder -> prepare(builder, variables), GRACE));
      }
      exits.forEach(Await::end);
    } finally {
      // Ending them has to wait too.
      boolean isInterrupted = Thread.interrupted();
      programs.forEach(program -> program.end(GRACE));
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    for (CompletableFuture<Integer> exit : exits) {
      if (exit.join() != 0) {
        throw CommandFailure.of(
            Exit.NO, "the command exited with %d%s", exit.join(), lastLine(outputStart));
      }
    }
  }

  private void prepare(ProcessBuilder builder, Map<String, String> variables) {
    builder.environment().putAll(variables);
    builder.environment().keySet().removeAll(own.keySet());
    builder.environment().putAll(Maps.filterValues(own, value -> !value.isEmpty()));
    builder
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(log.toFile()));
  }

  long outputEnd() {
    return log.toFile().length();
  }

  /** The end of what the commands have printed since that position. */
  String outputSince(long start) {
    long from = Math.max(start, outputEnd() - OUTPUT_BYTES_MAX);
    try {
      return from == outputEnd()
          ? ""
          : MoreFiles.asByteSource(log)
              .slice(from, OUTPUT_BYTES_MAX)
              .asCharSource(StandardCharsets.UTF_8)
              .read();
    } catch (IOException unreadable) {
      return Reasons.of(unreadable);
    }
  }

  private String lastLine(long outputStart) {
    String end = outputSince(Math.max(outputStart, outputEnd() - QUOTED_BYTES_MAX)).strip();
    return end.isEmpty() ? "" : ": " + end.substring(end.lastIndexOf('\n') + 1);
  }
}
