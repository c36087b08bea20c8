package io.flotilla.deploy.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The log of a node in files. */
final class LogsTest {
  private static final long FILE_BYTES_MAX = 16 << 20;

  @TempDir Path temp;

  private Path file;

  @BeforeEach
  void logThere() {
    Logs.to(temp);
    file = temp.resolve("node.log");
  }

  @AfterEach
  void logNowhere() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    new SilentLogging().configure(context);
    Logs.silence();
  }

  @Test
  void libraryMessageHasItsArguments() throws Exception {
    Logger.getLogger("library")
        .log(Level.WARNING, "[{0}] no such name, status={1}", new Object[] {"c1", "{NOT_FOUND}"});
    assertThat(file).content().contains("[c1] no such name, status={NOT_FOUND}");
  }

  @Test
  void libraryWarningIsOneLine() throws Exception {
    Logger.getLogger("library")
        .log(Level.WARNING, "cannot resolve a\n\tat b", new IllegalStateException("too large"));
    assertThat(file).content().hasLineCount(1).contains("resolve a: java.lang", "too large");
  }

  @Test
  void fileThatWasMovedOrRemovedIsWrittenAnew() throws Exception {
    org.slf4j.Logger log = LoggerFactory.getLogger("node");
    log.warn("first");
    Files.move(file, temp.resolve("moved"));
    log.warn("second");
    assertThat(temp.resolve("moved")).content().contains("first").doesNotContain("second");
    assertThat(file).content().contains("second");
    Files.delete(file);
    log.warn("third");
    assertThat(file).content().contains("third");
  }

  @Test
  void filesStayWithinTheirSizeHoweverFastTheyGrow() throws Exception {
    org.slf4j.Logger log = LoggerFactory.getLogger("node");
    String line = "x".repeat(1 << 20);
    for (int i = 0; i < 40; i++) {
      log.warn(line);
    }
    assertThat(temp.resolve("node.2.log")).exists();
    assertThat(Files.size(temp.resolve("node.1.log"))).isLessThan(FILE_BYTES_MAX + (2 << 20));
    assertThat(Files.size(file)).isLessThan(FILE_BYTES_MAX + (2 << 20));
  }
}
