package io.flotilla.deploy.monitor;

import com.google.protobuf.ByteString;
import io.flotilla.deploy.config.NodeSettings;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The files that a node contributes to a bundle. Blocks.
 *
 * @param logs the node's log directory
 * @param settings the configuration in force, without secrets
 */
public record BundleFiles(Path logs, Supplier<NodeSettings> settings, PrometheusRegistry registry) {
  /** No other file can be requested. */
  public static final List<String> NAMES =
      List.of(
          "config.txt",
          "metrics.txt",
          "threads.txt",
          "events.1.log",
          "events.log",
          "slow.1.log",
          "slow.log",
          "node.1.log",
          "node.log");

  /** Fits one message. */
  private static final int FILE_BYTES_MAX = 4 << 20;

  /** The content, or the end of a long log. Empty for an unknown name or a missing log. */
  public ByteString read(String name) throws IOException {
    return switch (name) {
      case "config.txt" -> ByteString.copyFromUtf8(settings.get().text());
      case "metrics.txt" -> metrics();
      case "threads.txt" -> threads();
      default -> NAMES.contains(name) ? tail(logs.resolve(name), FILE_BYTES_MAX) : ByteString.EMPTY;
    };
  }

  /** The last bytes of a file; empty if it does not exist. */
  public static ByteString tail(Path file, int bytes) throws IOException {
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      channel.position(Math.max(0, channel.size() - bytes));
      return ByteString.copyFrom(Channels.newInputStream(channel).readNBytes(bytes));
    } catch (NoSuchFileException absent) {
      return ByteString.EMPTY;
    }
  }

  private ByteString metrics() throws IOException {
    ByteString.Output out = ByteString.newOutput();
    PrometheusTextFormatWriter.create().write(out, registry.scrape());
    return out.toByteString();
  }

  private static ByteString threads() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach((thread, frames) -> {
          text.append(thread.getName()).append(' ').append(thread.getState()).append('\n');
          for (StackTraceElement frame : frames) {
            text.append("\tat ").append(frame).append('\n');
          }
        });
    return ByteString.copyFromUtf8(text.toString());
  }
}
