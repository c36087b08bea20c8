package io.flotilla.deploy.config;

import io.flotilla.base.tls.TlsFileException;
import io.flotilla.base.tls.TlsFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The tls section of a node's configuration.
 *
 * @param files its certificate files
 * @param isRequired false in mode {@code both}, which also accepts plaintext
 */
public record TlsConfig(TlsFiles files, boolean isRequired) {
  private static final String REQUIRED = "required";
  private static final String BOTH = "both";
  private static final String ID = "{id}";
  private static final List<Keys> FILES = List.of(Keys.TLS_CA, Keys.TLS_CERT, Keys.TLS_KEY);

  /**
   * Empty if no key of the section is set.
   *
   * @param nodes how many the process runs
   */
  static Optional<TlsConfig> read(Settings settings, int node, int nodes) throws ConfigException {
    Optional<Setting> any =
        FILES.stream()
            .flatMap(key -> settings.find(key).stream())
            .findFirst()
            .or(() -> settings.find(Keys.TLS_MODE));
    if (any.isEmpty()) {
      return Optional.empty();
    }
    String mode = settings.text(Keys.TLS_MODE, REQUIRED).toLowerCase(Locale.ROOT);
    if (!mode.equals(REQUIRED) && !mode.equals(BOTH)) {
      throw settings.wrong(
          Keys.TLS_MODE,
          "'tls.mode' is required or both, not '%s'; for no TLS, remove the section",
          mode);
    }
    for (Keys key : FILES) {
      if (settings.find(key).isEmpty()) {
        throw any.get()
            .wrong("TLS needs tls.ca, tls.cert and tls.key; '%s' is missing", key.path());
      }
    }
    if (nodes > 1 && !settings.text(Keys.TLS_CERT, "").contains(ID)) {
      throw settings.wrong(
          Keys.TLS_CERT,
          "each node has its own certificate; write {id} in 'tls.cert' and 'tls.key', as in /etc/flotilla/node{id}.crt");
    }
    TlsFiles files =
        new TlsFiles(
            path(settings, Keys.TLS_CA, node),
            path(settings, Keys.TLS_CERT, node),
            path(settings, Keys.TLS_KEY, node));
    return Optional.of(new TlsConfig(files, mode.equals(REQUIRED)));
  }

  /** Throws unless others can reach this node at {@code hosts} with these files. */
  void check(int node, List<String> hosts) throws ConfigException {
    try {
      files.checkForNode(node, hosts);
    } catch (TlsFileException unusable) {
      throw new ConfigException("tls: " + unusable.getMessage());
    }
  }

  public String mode() {
    return isRequired ? REQUIRED : BOTH;
  }

  /** The messages do not quote the value, which may be a pasted key. */
  private static Path path(Settings settings, Keys key, int node) throws ConfigException {
    Setting found = settings.need(key);
    if (!found.text().startsWith("/")) {
      throw found.wrong("'%s' must be the absolute path of a file", key.path());
    }
    try {
      return Path.of(found.text().replace(ID, Integer.toString(node)));
    } catch (InvalidPathException invalid) {
      throw found.wrong("'%s' must be a path in UTF-8: %s", key.path(), invalid.getReason());
    }
  }
}
