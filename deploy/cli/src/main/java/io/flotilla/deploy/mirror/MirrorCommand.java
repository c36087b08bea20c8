package io.flotilla.deploy.mirror;

import io.flotilla.base.text.Printable;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.mirror.Mirror;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.copies.mirror.MirrorSetting;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Keeps a standby up to date until it is stopped. */
@Command(
    name = "mirror",
    description =
        "Keep the cluster at --endpoints, the standby, at the newest cut of the cluster at --from, and print each cut."
            + " The standby must be empty at first, and then refuses other writers until ctl promote."
            + " Run it again, on any machine, to continue.")
public final class MirrorCommand extends ClientCommand {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

  @Mixin private final PrimaryOptions from = new PrimaryOptions();

  @Option(
      names = "--interval",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "The time between two cuts (default 5s).")
  private Duration interval = Duration.ofSeconds(5);

  @Option(
      names = "--no-users",
      description = "Do not give the standby the primary's users at its promotion.")
  private boolean withoutUsers;

  public MirrorCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient standby) {
    if (interval.compareTo(INTERVAL_MIN) < 0
        || interval.toSeconds() > Duration.ofHours(1).toSeconds()) {
      throw CommandFailure.usage("--interval must be between 100ms and 1h");
    }
    ClientConfig config = from.config(shell()).withDeadline(timeout());
    // A cluster without TLS has no users.
    boolean withUsers = !withoutUsers && config.tls().isEnabled();
    try (FlotillaClient primary = FlotillaClient.connect(config);
        SignalStop signals = new SignalStop(shell(), () -> {})) {
      if (!isShared()) {
        signals.armService();
      }
      StandbyRun.of(
          loop ->
              new Mirror(
                      new MirrorSetting(
                          primary,
                          standby,
                          loop,
                          System::currentTimeMillis,
                          interval,
                          withUsers,
                          new Lines()))
                  .run());
    }
    return Exit.DONE;
  }

  private final class Lines implements MirrorListener {
    private static final long REPEAT_NANOS = 60_000_000_000L;

    private String lastProblem = "";
    private long warnedNanos;

    @Override
    public void copying(boolean isAfterGap) {
      shell()
          .say(
              "%scopying all keys; the standby cannot be promoted until that is done",
              isAfterGap ? "the primary no longer has the changes that the standby needs; " : "");
    }

    @Override
    public void reached(Cut cut, long changes) {
      double lag = Math.max(0, System.currentTimeMillis() - cut.time().toEpochMilli()) / 1e3;
      shell()
          .out()
          .printf(Locale.ROOT, "at %s, %.1f s behind, %d changes%n", cut.time(), lag, changes);
      shell().out().flush();
    }

    /** An outage is reported once a minute, and not at each retry. */
    @Override
    public void warn(String problem) {
      long now = System.nanoTime();
      if (!problem.equals(lastProblem) || now - warnedNanos > REPEAT_NANOS) {
        shell().warn(Printable.of(problem));
        lastProblem = problem;
        warnedNanos = now;
      }
    }
  }
}
