package io.flotilla.deploy.plan;

import com.google.common.base.Joiner;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Commands;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.TlsCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;

/** Runs {@code flotilla ctl} in this process, so that a step does just what the runbook does. */
record Ctl(Function<Shell, Commands> commands, ClusterProbe cluster, Consumer<String> progress) {
  /** Runs a command with {@code --wait}. A list stands for its items with commas between them. */
  void await(Object... words) {
    List<String> arguments = new ArrayList<>(List.of("ctl"));
    for (Object word : words) {
      arguments.add(word instanceof List<?> items ? Joiner.on(',').join(items) : word.toString());
    }
    arguments.addAll(List.of("--wait", "--endpoints", String.join(",", cluster.endpoints())));
    Messages messages = new Messages(progress);
    Shell shell =
        new Shell(
            InputStream.nullInputStream(),
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
            new PrintStream(messages, true, StandardCharsets.UTF_8),
            Map.of(),
            false);
    if (commands.apply(shell).run(this::logIn, arguments.toArray(String[]::new)) != Exit.DONE) {
      throw CommandFailure.of(Exit.NO, "%s", messages.failure);
    }
  }

  private void logIn(CommandLine line) {
    if (line.getCommandSpec().userObject() instanceof TlsCommand command) {
      command.shareTls(cluster.tls());
    }
    line.getSubcommands().values().forEach(this::logIn);
  }

  /** Passes a command's progress on, and keeps the cause of its failure. */
  private static final class Messages extends ByteArrayOutputStream {
    private static final String FAILURE = "flotilla: ";

    private final Consumer<String> progress;
    private String failure = "";

    Messages(Consumer<String> progress) {
      this.progress = progress;
    }

    @Override
    public void flush() {
      for (String line : toString(StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith(FAILURE)) {
          failure = line.substring(FAILURE.length());
        } else {
          progress.accept(line);
        }
      }
      reset();
    }
  }
}
