package io.flotilla.deploy.mirror;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.ClientConfig;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.EndpointsCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.SecretInput;
import io.flotilla.deploy.command.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The TLS files and login for the primary. None is taken from those for the standby. */
final class PrimaryOptions {
  @Option(
      names = "--from-ca",
      paramLabel = "FILE",
      description = "CA certificate of the primary, for TLS.")
  private Optional<Path> ca = Optional.empty();

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      description = "Client certificate for the primary.")
  private Optional<Path> cert = Optional.empty();

  @Option(names = "--from-key", paramLabel = "FILE", description = "Private key of --from-cert.")
  private Optional<Path> key = Optional.empty();

  @Option(
      names = "--from-user",
      paramLabel = "NAME",
      description = "User name for password authentication at the primary.")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--from-password-file",
      paramLabel = "FILE",
      converter = SecretInput.Source.class,
      description = "File with the password of --from-user (default: a prompt).")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(
      names = "--from-token-file",
      paramLabel = "FILE",
      converter = SecretInput.Source.class,
      description = "File with a token for authentication at the primary.")
  private Optional<Path> tokenFile = Optional.empty();

  /** The options mean what those without "from" mean, so the same code checks them. */
  ClientConfig config(Shell shell, String endpoints) {
    if (endpoints.replace(",", "").isBlank()) {
      throw CommandFailure.usage("--from needs the address of a node of the primary");
    }
    List<String> arguments = new ArrayList<>(List.of("--endpoints=" + endpoints));
    ca.ifPresent(file -> arguments.add("--ca=" + file));
    cert.ifPresent(file -> arguments.add("--cert=" + file));
    key.ifPresent(file -> arguments.add("--key=" + file));
    user.ifPresent(name -> arguments.add("--user=" + name));
    passwordFile.ifPresent(file -> arguments.add("--password-file=" + file));
    tokenFile.ifPresent(file -> arguments.add("--token-file=" + file));
    Side side =
        new Side(new Shell(shell.in(), shell.out(), shell.err(), Map.of(), shell.terminal()));
    new CommandLine(side).parseArgs(arguments.toArray(String[]::new));
    try {
      return side.parsed();
    } catch (CommandFailure unusable) {
      String reason =
          Reasons.of(unusable)
              .replaceAll(" (or|and) FLOTILLA_\\w+", "")
              .replaceAll("(?<!\\S)--(?=ca|cert|key|user|password|token)", "--from-");
      throw CommandFailure.of(unusable.exit(), "the primary: %s", reason);
    }
  }

  /** Only parses. */
  @Command
  private static final class Side extends EndpointsCommand {
    Side(Shell shell) {
      super(shell);
    }

    ClientConfig parsed() {
      return config();
    }

    @Override
    public Integer call() {
      return Exit.DONE;
    }
  }
}
