package io.flotilla.ycsb;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;

/**
 * Reads properties such as {@code flotilla.ca}. Each defaults to the variable of the commands, such
 * as {@code FLOTILLA_CA}, because YCSB prints its command line with any password in it.
 */
final class Settings {
  private static final String PREFIX = "flotilla.";
  private static final String ENDPOINT_DEFAULT = "127.0.0.1:7101";
  private static final List<String> NAMES =
      List.of("endpoints", "zone", "ca", "cert", "key", "user", "password", "token");

  private final Properties properties;
  private final Map<String, String> environment;

  Settings(Properties properties, Map<String, String> environment) {
    this.properties = properties;
    this.environment = environment;
  }

  /** Refuses a misspelled name, and half a login, with which a run would silently do without. */
  ClientConfig config() {
    for (String name : properties.stringPropertyNames()) {
      require(
          !name.startsWith(PREFIX) || NAMES.contains(name.substring(PREFIX.length())),
          "unknown property " + name + ": choose from " + String.join(", ", NAMES));
    }
    String endpoints = has("endpoints") ? text("endpoints") : ENDPOINT_DEFAULT;
    return secured(
        ClientConfig.of(List.of(endpoints.split("\\s*,\\s*")))
            .withZone(text("zone"))
            .withoutFollowing());
  }

  private ClientConfig secured(ClientConfig plain) {
    require(has("cert") == has("key"), "set flotilla.cert and flotilla.key together");
    require(has("user") == has("password"), "set flotilla.user and flotilla.password together");
    require(!has("user") || !has("token"), "set flotilla.user or flotilla.token, not both");
    if (!has("ca")) {
      require(
          !has("cert") && !has("user") && !has("token"),
          "a certificate or a login needs flotilla.ca");
      return plain;
    }
    Path ca = Path.of(text("ca"));
    ClientConfig config =
        has("cert")
            ? plain.withTls(ca, Path.of(text("cert")), Path.of(text("key")))
            : plain.withTls(ca);
    if (has("user")) {
      return config.withPassword(text("user"), exact("password"));
    }
    return has("token") ? config.withToken(text("token")) : config;
  }

  private boolean has(String name) {
    return !text(name).isEmpty();
  }

  /** A file of properties keeps the spaces at the end of a line. */
  private String text(String name) {
    return exact(name).strip();
  }

  private String exact(String name) {
    String variable = "FLOTILLA_" + name.toUpperCase(Locale.ROOT);
    return properties.getProperty(PREFIX + name, environment.getOrDefault(variable, ""));
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, problem);
    }
  }
}
