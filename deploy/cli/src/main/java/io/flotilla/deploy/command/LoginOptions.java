package io.flotilla.deploy.command;

import static io.flotilla.deploy.config.ClientVariables.PASSWORD;
import static io.flotilla.deploy.config.ClientVariables.TOKEN;
import static io.flotilla.deploy.config.ClientVariables.USER;

import com.google.protobuf.ByteString;
import io.flotilla.base.tls.Authorization;
import io.flotilla.client.Secrets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for a login by password or token. Options take precedence over the environment. */
final class LoginOptions {
  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "User name for password authentication (default: " + USER + ").")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--password-file",
      converter = SecretInput.Source.class,
      paramLabel = "FILE",
      description = "File with your password (default: " + PASSWORD + ", or a prompt).")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(
      names = "--token-file",
      converter = SecretInput.Source.class,
      paramLabel = "FILE",
      description = "File with a token for authentication (default: " + TOKEN + ").")
  private Optional<Path> tokenFile = Optional.empty();

  Optional<String> user() {
    return user;
  }

  boolean hasOption() {
    return user.isPresent() || passwordFile.isPresent() || tokenFile.isPresent();
  }

  static boolean hasVariable(Shell shell) {
    return Stream.of(USER, PASSWORD, TOKEN).anyMatch(name -> variable(shell, name).isPresent());
  }

  /** The login. An option or a variable must be given. */
  Authorization authorization(Shell shell) {
    boolean byToken = hasOption() ? tokenFile.isPresent() : variable(shell, TOKEN).isPresent();
    boolean byPassword =
        hasOption()
            ? user.isPresent() || passwordFile.isPresent()
            : variable(shell, PASSWORD).isPresent();
    if (byToken && byPassword) {
      throw CommandFailure.usage("give a token or a user with a password, not both");
    }
    if (byToken) {
      return tokenFile
          .map(file ->
              SecretInput.login(
                  shell, "--token-file", file, token -> Secrets.bearer(token.toStringUtf8())))
          .orElseGet(
              () -> Authorization.fixed(Secrets.bearer(variable(shell, TOKEN).orElseThrow())));
    }
    String name =
        user.or(() -> variable(shell, USER))
            .orElseThrow(() -> CommandFailure.usage("a password needs --user or %s", USER));
    if (!Secrets.isName(name)) {
      throw CommandFailure.usage("%s", Secrets.NAME_RULE);
    }
    if (passwordFile.isPresent()) {
      return SecretInput.login(
          shell, "--password-file", passwordFile.get(), password -> Secrets.basic(name, password));
    }
    ByteString password =
        variable(shell, PASSWORD)
            .map(SecretInput::decoded)
            .orElseGet(() ->
                SecretInput.ask(shell, "Password of " + name, "--password-file or " + PASSWORD));
    return Authorization.fixed(Secrets.basic(name, password));
  }

  private static Optional<String> variable(Shell shell, String name) {
    return Optional.ofNullable(shell.env().get(name)).filter(value -> !value.isEmpty());
  }
}
