package io.flotilla.deploy.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.mirror.LostWriteSink;
import io.flotilla.copies.mirror.Mirror;
import io.flotilla.copies.mirror.MirrorContext;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Keeps a standby up to date until it is stopped. */
@Command(
    name = "mirror",
    header = "Keep a standby cluster up to date.",
    description =
        "Keep the cluster at --endpoints, the standby, at the newest cut of the cluster at --from, and print each cut."
            + " The standby must be empty at first, and then refuses other writers until ctl promote."
            + " After a switch-over or a promotion, it demotes the old primary and runs the other way."
            + " Run it again, on any machine, to continue.")
public final class MirrorCommand extends ClientCommand {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

  @Mixin private final PairOptions pair = new PairOptions();

  @Option(
      names = "--interval",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "The time between two cuts (default 5s).")
  private Duration interval = Duration.ofSeconds(5);

  @Option(
      names = "--lost-writes",
      paramLabel = "FILE",
      description =
          "Save the writes that the primary lacks in FILE, and undo them in its standby."
              + " Without this, the mirror stops at such writes. Each FILE allows this once.")
  private Optional<Path> lostWrites = Optional.empty();

  public MirrorCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient standby) {
    if (interval.compareTo(INTERVAL_MIN) < 0
        || interval.toSeconds() > Duration.ofHours(1).toSeconds()) {
      throw CommandFailure.usage("--interval must be between 100ms and 1h");
    }
    Optional<LostWritesFile> file = lostWrites.map(path -> new LostWritesFile(path, shell()));
    try (FlotillaClient primary = pair.connect(shell(), timeout(), tls());
        SignalStop signals = new SignalStop(shell(), () -> {})) {
      if (!isShared()) {
        signals.armService();
      }
      MirrorContext setting =
          new MirrorContext(
              primary,
              standby,
              new ShellSeams(shell()),
              interval,
              pair.withUsers(),
              file.map(LostWriteSink.class::cast),
              new Lines());
      StandbyRun.ends(new Mirror(setting)::run);
    } finally {
      file.ifPresent(LostWritesFile::close);
    }
    return Exit.DONE;
  }

  private final class Lines extends Notices {
    Lines() {
      super(shell());
    }

    @Override
    public void reached(Cut cut, long changes) {
      double lag = Math.max(0, System.currentTimeMillis() - cut.time().toEpochMilli()) / 1e3;
      shell()
          .out()
          .printf(Locale.ROOT, "at %s, %.1f s behind, %d changes%n", cut.time(), lag, changes);
      shell().out().flush();
    }
  }
}
