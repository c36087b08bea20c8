package io.flotilla.deploy.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.flotilla.deploy.config.LogConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Sends every log of the process, also that of libraries, to bounded files of a directory. */
public final class Logs {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level [%thread] %logger{24} - %msg%n";
  private static final int FILES_MAX = 5;

  /** Like the logging itself, the format belongs to the process. */
  private static final AtomicBoolean IS_JSON = new AtomicBoolean();

  private Logs() {}

  /** Sends all further logging to {@code directory}. Call it once per process. */
  public static void to(Path directory) {
    to(directory, LogConfig.DEFAULT, false);
  }

  /** The same with a node's settings, and also to standard error if {@code isCopied}. */
  public static void to(Path directory, LogConfig config, boolean isCopied) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    configure(config);
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    if (isCopied) {
      ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
      console.setContext(context);
      console.setTarget("System.err");
      Layout<ILoggingEvent> lines = layout(context);
      boolean isJournal = SystemdJournal.readsStandardError(System.getenv());
      console.setEncoder(encoder(context, isJournal ? withPriorities(lines) : lines));
      console.start();
      root.addAppender(console);
    }
    root.addAppender(
        rolling(directory, "node", encoder(context, layout(context)), "16MB", FILES_MAX));
    JavaLogging.forward();
  }

  /** Sets the level and the format of all further lines. The files stay open, so none is lost. */
  public static void configure(LogConfig config) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Level level = Level.toLevel(config.level());
    // At debug, the network libraries would log the bytes of frames, with values and passwords.
    // Their level is set first, so that they do not inherit debug even for a moment.
    context.getLogger("io.grpc").setLevel(level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO);
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level);
    IS_JSON.set(config.isJson());
  }

  /** Keeps the logging of the JDK's own framework off standard error. */
  public static void silence() {
    JavaLogging.silence();
  }

  /** Opens {@code NAME.log}; a full file becomes {@code NAME.1.log}, and so on. */
  static <E> LogFile<E> rolling(
      Path directory, String name, Encoder<E> encoder, String fileSize, int olderFiles) {
    Context context = encoder.getContext();
    LogFile<E> file = new LogFile<>();
    file.setContext(context);
    file.setFile(directory.resolve(name + ".log").toString());
    file.setEncoder(encoder);
    FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
    names.setContext(context);
    names.setParent(file);
    names.setFileNamePattern(directory.resolve(name + ".%i.log").toString());
    names.setMinIndex(1);
    names.setMaxIndex(olderFiles);
    names.start();
    SizeBasedTriggeringPolicy<E> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(FileSize.valueOf(fileSize));
    // The default checks once a minute, in which a failing node can write several times the limit.
    size.setCheckIncrement(new Duration(0));
    size.start();
    file.setRollingPolicy(names);
    file.setTriggeringPolicy(size);
    file.start();
    return file;
  }

  private static Layout<ILoggingEvent> layout(LoggerContext context) {
    PatternLayout text = new PatternLayout();
    text.setPattern(PATTERN);
    JsonLayout json = new JsonLayout();
    for (Layout<ILoggingEvent> each : List.of(text, json)) {
      each.setContext(context);
      each.start();
    }
    return new LayoutBase<>() {
      @Override
      public String doLayout(ILoggingEvent event) {
        return IS_JSON.get() ? json.doLayout(event) : text.doLayout(event);
      }
    };
  }

  private static Layout<ILoggingEvent> withPriorities(Layout<ILoggingEvent> lines) {
    return new LayoutBase<>() {
      @Override
      public String doLayout(ILoggingEvent event) {
        return SystemdJournal.marked(LevelToSyslogSeverity.convert(event), lines.doLayout(event));
      }
    };
  }

  private static Encoder<ILoggingEvent> encoder(
      LoggerContext context, Layout<ILoggingEvent> layout) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setLayout(layout);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.start();
    return encoder;
  }
}
