package io.flotilla.deploy.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.mirror.MirrorContext;
import io.flotilla.copies.mirror.SwitchOver;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.internal.v1.JournalPart.Action;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Makes a primary and its standby change places. */
@Command(
    name = "switch-over",
    header = "Swap the primary and the standby, and lose no write.",
    description =
        "Make the standby at --endpoints the primary, and the primary at --from its standby."
            + " It loses no write, and pauses writers briefly. Java clients follow, and a running mirror turns round."
            + " It needs an admin of both clusters, and can be run again after a failure.")
public final class SwitchOverCommand extends ClientCommand {
  @Mixin private final PairOptions pair = new PairOptions();

  public SwitchOverCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient standby) {
    try (FlotillaClient primary = pair.connect(shell(), timeout(), tls())) {
      MirrorContext setting =
          new MirrorContext(
              primary,
              standby,
              new ShellSeams(shell()),
              Duration.ZERO,
              pair.withUsers(),
              Optional.empty(),
              new Notices(shell()));
      AtomicBoolean hasSwitched = new AtomicBoolean();
      StandbyRun.toEnd(
          "switch-over", "ctl switch-over", () -> hasSwitched.set(new SwitchOver(setting).run()));
      if (hasSwitched.get()) {
        notice(standby, Action.SWITCH_OVER)
            .send(ByteString.EMPTY, "this cluster is the primary now", OptionalLong.empty());
      }
      return Exit.DONE;
    }
  }
}
