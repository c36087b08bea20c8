package io.flotilla.deploy.server.log;

import java.util.Optional;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/** Forwards java.util.logging records to slf4j; by default the JDK prints them. Any thread. */
final class JavaLogging extends Handler {
  /** Substitutes a record's arguments into its message pattern. */
  private final Formatter format = new SimpleFormatter();

  private JavaLogging() {}

  /** Sends all further records to the process's log. */
  static void forward() {
    silence();
    Logger root = Logger.getLogger("");
    root.setLevel(Level.INFO);
    root.addHandler(new JavaLogging());
  }

  /** Discards all further records. */
  static void silence() {
    LogManager.getLogManager().reset();
  }

  @Override
  public void publish(LogRecord event) {
    String name = String.valueOf(event.getLoggerName());
    String message = String.valueOf(format.formatMessage(event));
    if (event.getLevel().intValue() >= Level.SEVERE.intValue()) {
      LoggerFactory.getLogger(name).error(message, event.getThrown());
    } else if (event.getLevel().intValue() >= Level.WARNING.intValue()
        && !isUnreadResponse(event)) {
      LoggerFactory.getLogger(name).warn(line(message, Optional.ofNullable(event.getThrown())));
    } else {
      LoggerFactory.getLogger(name).debug(message, event.getThrown());
    }
  }

  /** gRPC warns of every call that ends with unsent data. Slow callers would flood the log. */
  private static boolean isUnreadResponse(LogRecord event) {
    return event.getThrown() != null
        && "Stream closed before write could take place".equals(event.getThrown().getMessage());
  }

  /**
   * Drops the stack trace of a library warning. Most concern a peer and can repeat often, such as
   * an oversized message or an unresolvable name.
   */
  private static String line(String message, Optional<Throwable> thrown) {
    String first = message.lines().findFirst().orElse("");
    return thrown
        .map(Object::toString)
        .flatMap(text -> text.lines().findFirst())
        .map(cause -> first + ": " + cause)
        .orElse(first);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
