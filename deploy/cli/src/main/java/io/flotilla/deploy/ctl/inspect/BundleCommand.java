package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FileFailures;
import io.flotilla.deploy.command.PrivateFile;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.health.MonitorClient;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Writes a {@link DiagnosticsBundle} to a file. */
@Command(
    name = "bundle",
    header = "Collect a diagnostics bundle for a bug report.",
    description =
        "Collect health, status, events, configuration, metrics and logs from all nodes"
            + " into a zip file for a bug report. The command works without a leader, and lists"
            + " anything that it could not collect.")
public final class BundleCommand extends ClientCommand {
  private static final DateTimeFormatter DEFAULT_NAME =
      DateTimeFormatter.ofPattern("'flotilla-bundle-'uuuuMMdd-HHmmss'.zip'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "New file to write (default: flotilla-bundle-DATE-TIME.zip).")
  private Optional<Path> named = Optional.empty();

  public BundleCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected boolean isDiagnostic() {
    return true;
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    Path file = named.orElseGet(() -> Path.of(DEFAULT_NAME.format(Instant.now())));
    OutputStream out = create(file);
    List<String> missing;
    try (out;
        ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out));
        GrpcRpc rpc = openRpc()) {
      missing =
          new DiagnosticsBundle(zip, new MonitorClient(rpc, timeout()))
              .collect(endpoints(), client);
    } catch (IOException failure) {
      Files.deleteIfExists(file);
      throw FileFailures.named(file, failure);
    } catch (RuntimeException failure) {
      Files.deleteIfExists(file);
      throw failure;
    }
    missing.forEach(shell()::warn);
    shell().out().println(file);
    return Exit.DONE;
  }

  private static OutputStream create(Path file) {
    try {
      return PrivateFile.create(file);
    } catch (IOException refused) {
      throw CommandFailure.usage("%s", Reasons.of(refused));
    }
  }
}
