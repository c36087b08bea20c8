package io.flotilla.deploy.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the changes of a key or a prefix until it is stopped. */
@Command(
    name = "watch",
    header = "Watch a key or a prefix for changes.",
    description = {
      "Print each change to a key or a prefix as one line of JSON.",
      "",
      "The exit code is 1 if the requested changes are no longer retained."
    })
public final class WatchCommand extends DataCommand {
  @Parameters(paramLabel = "KEY", arity = "0..1", description = "Key to watch.")
  private Optional<String> key = Optional.empty();

  @Option(names = "--prefix", paramLabel = "P", description = "Watch all keys that start with P.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--from-version",
      paramLabel = "V",
      description = "Start after version V of KEY (default: now).")
  private Optional<Long> version = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "TOKEN",
      description = "Resume after the change or scan that returned TOKEN (default: now).")
  private Optional<String> token = Optional.empty();

  @Option(
      names = "--previous",
      description = "Add what each key held before; needs the setting feed.previous-values.")
  private boolean hasPrevious;

  @Option(names = "--limit", paramLabel = "N", description = "Exit after N changes.")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--progress",
      paramLabel = "TIME",
      converter = Converters.Span.class,
      description = "Print a line with only a fresh token whenever TIME passes without a change.")
  private Optional<Duration> progress = Optional.empty();

  public WatchCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    CommandFailure.requirePositive("--limit", limit);
    if (progress.filter(time -> time.toMillis() < 1).isPresent()) {
      throw CommandFailure.usage("--progress must be at least 1ms");
    }
    try (SignalStop signals = new SignalStop(shell(), () -> {})) {
      if (!isShared()) {
        signals.arm();
      }
      try (Watch watch = await(client.watch(spec()))) {
        for (long left = limit; left > 0; ) {
          List<KeyChange> changes = Await.end(next(watch));
          if (changes.isEmpty()) {
            shell().out().write(("{\"token\":\"" + watch.token() + "\"}\n").getBytes(UTF_8));
          }
          print(changes.subList(0, (int) Math.min(left, changes.size())));
          left -= changes.size();
        }
      }
    }
    return Exit.DONE;
  }

  /** The next changes; none if a progress line is due first. */
  private CompletableFuture<List<KeyChange>> next(Watch watch) {
    CompletableFuture<List<KeyChange>> next = watch.next();
    return progress
        .map(time -> next.completeOnTimeout(List.of(), time.toMillis(), TimeUnit.MILLISECONDS))
        .orElse(next);
  }

  private void print(List<KeyChange> changes) throws IOException {
    for (KeyChange change : changes) {
      // One write a line, so that a signal leaves no half line.
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      ChangeLine.write(line, change, hasPrevious);
      line.write('\n');
      line.writeTo(shell().out());
    }
    shell().out().flush();
  }

  private WatchSpec spec() {
    if (key.isPresent() == prefix.isPresent()) {
      throw CommandFailure.usage("watch needs either a KEY or --prefix");
    }
    key.or(() -> prefix).ifPresent(text -> Arguments.warnOfPattern(text, shell()));
    return new WatchSpec(
        Arguments.key(key.or(() -> prefix).orElseThrow()),
        prefix.isPresent(),
        version.map(OptionalLong::of).orElse(OptionalLong.empty()),
        token.map(WatchToken::parse),
        hasPrevious);
  }
}
