package io.flotilla.deploy.server.log;

import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.layout.EchoLayout;
import io.flotilla.deploy.server.os.Workers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A log of plain lines in files of bounded size. Any thread.
 *
 * <p>It has its own thread and drops lines when that falls behind: the line that reports a slow
 * disk must not make the loop wait for that disk.
 */
public final class LineLog implements Consumer<String>, AutoCloseable {

  private static final int WAITING_LINES_MAX = 4_096;
  private static final long CLOSE_SECONDS_MAX = 1;

  private final Path directory;
  private final String name;
  private final String fileSize;
  private final int olderFiles;
  private final ThreadPoolExecutor writer;

  /** Opened by the writer for the first line. */
  private volatile Optional<LogFile<String>> file = Optional.empty();

  /** Appends to {@code NAME.log}, which becomes {@code NAME.1.log} when it is full. */
  public LineLog(Path directory, String name) {
    this(directory, name, "4MB", 1);
  }

  public LineLog(Path directory, String name, String fileSize, int olderFiles) {
    this.fileSize = fileSize;
    this.olderFiles = olderFiles;
    this.directory = directory;
    this.name = name;
    writer = Workers.bounded("flotilla-" + name + "-log", 1, WAITING_LINES_MAX);
  }

  @Override
  public void accept(String line) {
    offer(() -> line);
  }

  /** Builds the line on the log's thread. Returns false if it was dropped. */
  public boolean offer(Supplier<String> line) {
    try {
      writer.execute(() -> opened().doAppend(line.get()));
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  private LogFile<String> opened() {
    // A file that could not be created, for example on a full disk, is tried again.
    if (file.filter(LogFile::isStarted).isEmpty()) {
      LayoutWrappingEncoder<String> encoder = new LayoutWrappingEncoder<>();
      encoder.setContext(new ContextBase());
      encoder.setLayout(new EchoLayout<>());
      encoder.setCharset(StandardCharsets.UTF_8);
      encoder.start();
      file = Optional.of(Logs.rolling(directory, name, encoder, fileSize, olderFiles));
    }
    return file.orElseThrow();
  }

  @Override
  public void close() {
    writer.shutdown();
    try {
      if (writer.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
        file.ifPresent(LogFile::stop);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
