package io.flotilla.deploy.data.imports.redis;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.SecretInput;
import io.flotilla.deploy.command.Shell;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that name a Redis. None is taken from those for the cluster. */
public final class SourceOptions {
  static final String PASSWORD = "FLOTILLA_FROM_PASSWORD";
  private static final String USER = "FLOTILLA_FROM_USER";
  private static final int USUAL_PORT = 6379;

  /** The class URI would refuse a host with an underscore, as Docker Compose names them. */
  private static final Pattern URL =
      Pattern.compile(
          "redis(?<tls>s?)://((?<user>[^:]*):(?<password>.*)@)?"
              + "(?<address>[-\\w.:\\[\\]]+)(/(?<database>\\d{1,9})?)?");

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "Copy from redis://HOST:PORT, or from rediss:// with TLS. Add /N to copy only database N.")
  private Optional<String> url = Optional.empty();

  @Option(
      names = "--from-user",
      paramLabel = "NAME",
      description = "Redis: the user name (default: " + USER + ").")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--from-password-file",
      paramLabel = "FILE",
      converter = SecretInput.Source.class,
      description = "Redis: a file with the password (default: the password in " + PASSWORD + ").")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(
      names = "--from-ca",
      paramLabel = "FILE",
      description = "Redis: the CA certificate (default: the CAs that Java trusts).")
  private Optional<Path> ca = Optional.empty();

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      description = "Redis: the client certificate, for mutual TLS.")
  private Optional<Path> cert = Optional.empty();

  @Option(
      names = "--from-key",
      paramLabel = "FILE",
      description = "Redis: the private key of --from-cert.")
  private Optional<Path> key = Optional.empty();

  @Option(
      names = "--exclude",
      paramLabel = "PATTERN",
      description =
          "Redis: skip the keys that match this pattern, as in 'cache:*'. Can be given several times.")
  private List<String> excluded = new ArrayList<>();

  public boolean hasAny() {
    return !excluded.isEmpty()
        || Stream.of(url, user, passwordFile, ca, cert, key).anyMatch(Optional::isPresent);
  }

  Exclusions exclusions() {
    return new Exclusions(excluded);
  }

  /** No message quotes the URL, because any part of a wrong one may be the password. */
  Source source(Shell shell, Duration timeout) {
    Matcher parts = URL.matcher(url.orElse(""));
    if (!parts.matches()) {
      throw wrongUrl();
    }
    SourceSockets sockets = sockets(!parts.group("tls").isEmpty(), timeout);
    try {
      HostAndPort address =
          HostAndPort.fromString(parts.group("address"))
              .requireBracketsForIPv6()
              .withDefaultPort(USUAL_PORT);
      return new Source(
          address,
          address.getHost(),
          part(parts, "database").map(Integer::valueOf),
          login(shell, parts),
          sockets);
    } catch (IllegalArgumentException malformed) {
      throw wrongUrl();
    }
  }

  private static CommandFailure wrongUrl() {
    return CommandFailure.usage(
        "give --from redis://HOST:PORT or rediss://HOST:PORT, and credentials with --from-user and --from-password-file");
  }

  private SourceSockets sockets(boolean hasTls, Duration timeout) {
    if (cert.isPresent() != key.isPresent()) {
      throw CommandFailure.usage("give both --from-cert and --from-key");
    } else if (!hasTls && (ca.isPresent() || cert.isPresent())) {
      throw CommandFailure.usage("--from-ca and --from-cert need a URL with rediss://");
    }
    return new SourceSockets(
        hasTls ? Optional.of(SourceSockets.context(ca, cert, key)) : Optional.empty(), timeout);
  }

  private List<ByteString> login(Shell shell, Matcher parts) {
    Optional<String> typed = part(parts, "password");
    if (typed.isPresent()) {
      shell.warn(
          "other users can see a password in the URL; prefer --from-password-file or " + PASSWORD);
    }
    Optional<ByteString> password =
        passwordFile
            .map(file -> SecretInput.read(shell, "--from-password-file", file))
            .or(() -> typed.or(() -> variable(shell, PASSWORD)).map(ByteString::copyFromUtf8));
    Optional<String> name = user.or(() -> part(parts, "user")).or(() -> variable(shell, USER));
    if (name.isEmpty()) {
      return password.stream().toList();
    }
    return List.of(
        ByteString.copyFromUtf8(name.get()),
        password.orElseGet(() ->
            SecretInput.ask(shell, "Password for Redis", "--from-password-file or " + PASSWORD)));
  }

  /** The decoder is that of forms, in which a plus would mean a space. */
  private static Optional<String> part(Matcher parts, String name) {
    return Optional.ofNullable(parts.group(name))
        .filter(text -> !text.isEmpty())
        .map(text -> URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8));
  }

  private static Optional<String> variable(Shell shell, String name) {
    return Optional.ofNullable(shell.env().get(name)).filter(value -> !value.isEmpty());
  }
}
