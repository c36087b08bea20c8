package io.flotilla.deploy.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.flotilla.deploy.config.LogConfig;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Forwards the log of embedded nodes to {@link System.Logger}, which the application directs. The
 * nodes have their own copy of Logback, so the application's logging stays as it is. Any thread.
 */
public final class HostLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final String PREFIX = "io.flotilla.";

  private static volatile Function<String, System.Logger> loggers = System::getLogger;

  private HostLog() {}

  /** All embedded nodes of a JVM share the level and the loggers, which the latest call sets. */
  public static synchronized void forward(
      LogConfig config, Function<String, System.Logger> byName) {
    loggers = byName;
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
      if (root.getAppender(PREFIX) == null) {
        HostLog appender = new HostLog();
        appender.setName(PREFIX);
        appender.setContext(context);
        appender.start();
        root.addAppender(appender);
      }
      Logs.configure(config);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    String name = event.getLoggerName();
    System.Logger target = loggers.apply(name.startsWith(PREFIX) ? name : PREFIX + name);
    if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
      target.log(levelOf(event), event.getFormattedMessage(), thrown.getThrowable());
    } else {
      target.log(levelOf(event), event.getFormattedMessage());
    }
  }

  private static System.Logger.Level levelOf(ILoggingEvent event) {
    return switch (event.getLevel().toInt()) {
      case Level.ERROR_INT -> System.Logger.Level.ERROR;
      case Level.WARN_INT -> System.Logger.Level.WARNING;
      case Level.INFO_INT -> System.Logger.Level.INFO;
      default -> System.Logger.Level.DEBUG;
    };
  }
}
