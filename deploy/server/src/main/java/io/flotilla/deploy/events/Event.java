package io.flotilla.deploy.events;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One line of the event log: {@code TIME LEVEL KIND text}. */
public record Event(Instant time, Level level, Kind kind, String text) {
  private static final int TEXT_CHARS_MAX = 500;
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\w+) (\\w+) (.*)");
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}|\\R");

  /** Whether an event is a fault. */
  public enum Level {
    INFO,
    WARN
  }

  /** What an event is about. */
  public enum Kind {
    NODE,
    LINK,
    DISK,
    ELECTION,
    TRANSFER,
    QUORUM,
    MEMBERS,
    MOVE,
    DRAIN,
    GROUP,
    CLUSTER,
    DRASTIC;

    /** The name in logs and JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Event {
    text =
        CONTROL.matcher(text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX))).replaceAll(" ");
  }

  /** Reads a line; empty if it is torn or has a kind of a later release. */
  public static Optional<Event> parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Event(
              Instant.parse(parts.group(1)),
              Level.valueOf(parts.group(2)),
              Kind.valueOf(parts.group(3).toUpperCase(Locale.ROOT)),
              parts.group(4)));
    } catch (DateTimeParseException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** A time as the event log and the slow log write it: UTC, in milliseconds. */
  public static String timestamp(Instant time) {
    return TIME.format(time);
  }

  String line() {
    return timestamp(time) + " " + level + " " + kind.label() + " " + text;
  }
}
