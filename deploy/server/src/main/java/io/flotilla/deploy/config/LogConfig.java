package io.flotilla.deploy.config;

import java.util.List;
import java.util.Locale;

/**
 * What a node logs, and how.
 *
 * @param level the least level of a line: debug, info, warn or error
 * @param format text or json
 */
public record LogConfig(String level, String format) {
  public static final LogConfig DEFAULT = new LogConfig("info", "text");

  static LogConfig read(Settings settings) throws ConfigException {
    return new LogConfig(
        oneOf(settings, Keys.LOG_LEVEL, List.of("debug", "info", "warn", "error")),
        oneOf(settings, Keys.LOG_FORMAT, List.of("text", "json")));
  }

  /** Whether each line is a JSON object. */
  public boolean isJson() {
    return format.equals("json");
  }

  private static String oneOf(Settings settings, Keys key, List<String> choices)
      throws ConfigException {
    String given = settings.text(key, key.defaultValue());
    String choice = given.toLowerCase(Locale.ROOT);
    if (!choices.contains(choice)) {
      throw settings.wrong(
          key, "'%s' must be one of %s, not '%s'", key.path(), String.join(", ", choices), given);
    }
    return choice;
  }
}
