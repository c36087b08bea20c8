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
    header = "Swap primary and standby without losing writes.",
    description = {
      "Perform a planned switchover: the standby at --endpoints becomes the primary, and"
          + " the primary at --from becomes its standby. No write is lost, and writers pause"
          + " briefly. Java clients follow automatically, and a running mirror reverses direction.",
      "",
      "You must be an admin of both clusters. If the command fails, you can run it again."
    })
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
