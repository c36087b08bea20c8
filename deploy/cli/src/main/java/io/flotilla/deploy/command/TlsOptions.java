package io.flotilla.deploy.command;

import static io.flotilla.deploy.config.ClientVariables.CA;
import static io.flotilla.deploy.config.ClientVariables.CERT;
import static io.flotilla.deploy.config.ClientVariables.KEY;

import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFileException;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.deploy.config.ClientVariables;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options --ca, --cert and --key, and those for a login. */
final class TlsOptions {
  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "CA certificate of the cluster, for TLS (default: " + CA + ").")
  private Optional<Path> caFile = Optional.empty();

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate, for mutual TLS (default: " + CERT + ").")
  private Optional<Path> certFile = Optional.empty();

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "Private key of the client certificate (default: " + KEY + ").")
  private Optional<Path> keyFile = Optional.empty();

  @Mixin private final LoginOptions login = new LoginOptions();

  private Tls loaded = Tls.NONE;

  Tls load(Shell shell) {
    boolean hasCertificate = isGiven(shell, certFile, CERT) || isGiven(shell, keyFile, KEY);
    boolean isWanted = isGiven(shell, caFile, CA) || hasCertificate;
    boolean hasLogin =
        login.hasOption() || (isWanted && certFile.isEmpty() && LoginOptions.hasVariable(shell));
    if (hasLogin && !isGiven(shell, caFile, CA)) {
      throw CommandFailure.usage("a password or token needs TLS; give --ca or %s", CA);
    }
    if (isWanted && !loaded.isEnabled()) {
      try {
        Path ca = file(shell, caFile, "--ca", CA);
        Tls secured =
            hasLogin && !hasCertificate
                ? Tls.forClient(ca)
                : Tls.forClient(
                    new TlsFiles(
                        ca,
                        file(shell, certFile, "--cert", CERT),
                        file(shell, keyFile, "--key", KEY)));
        loaded = hasLogin ? secured.withAuthorization(login.authorization(shell)) : secured;
        loaded.expiry().flatMap(end -> end.warning(Instant.now())).ifPresent(shell::warn);
      } catch (TlsFileException unusable) {
        throw CommandFailure.usage("%s", Reasons.of(unusable));
      }
    }
    return loaded;
  }

  void share(Tls tls) {
    loaded = tls;
  }

  Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    caFile.ifPresent(file -> variables.put(CA, file.toAbsolutePath().toString()));
    certFile.ifPresent(file -> variables.put(CERT, file.toAbsolutePath().toString()));
    keyFile.ifPresent(file -> variables.put(KEY, file.toAbsolutePath().toString()));
    login.user().ifPresent(name -> variables.put(ClientVariables.USER, name));
    return variables;
  }

  private static boolean isGiven(Shell shell, Optional<Path> option, String variable) {
    return option.isPresent() || !shell.env().getOrDefault(variable, "").isBlank();
  }

  private static Path file(Shell shell, Optional<Path> option, String name, String variable) {
    if (!isGiven(shell, option, variable)) {
      throw CommandFailure.usage(
          "TLS needs --ca, --cert and --key, or --ca with --user or --token-file; give %s or %s",
          name, variable);
    }
    Path file = option.orElseGet(() -> Path.of(shell.env().getOrDefault(variable, "").strip()));
    // Later messages quote the path, which must not be a pasted key.
    if (file.toString().isEmpty() || file.toString().contains("-----BEGIN")) {
      throw CommandFailure.usage("%s and %s take the path of a file", name, variable);
    }
    return file;
  }
}
