package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.FaultLine;
import io.flotilla.sim.history.HistoryLine;
import io.flotilla.sim.history.HistoryWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Streams a history to a file, so it needs no memory and survives an aborted drill. Owned by one
 * thread.
 *
 * <p>After a write error no more lines are written; {@link #refusal} returns the error.
 */
final class HistoryFile implements Closeable {
  private final Writer sink;
  private final HistoryWriter lines;
  private final List<FaultLine> lasting = new ArrayList<>();
  private Optional<IOException> refusal = Optional.empty();

  HistoryFile(Path file) throws IOException {
    this.sink = Files.newBufferedWriter(file);
    this.lines = new HistoryWriter(sink);
  }

  void write(HistoryLine line) {
    if (refusal.isPresent()) {
      return;
    }
    try {
      lines.write(line);
    } catch (IOException refused) {
      refusal = Optional.of(refused);
    }
  }

  /** Starts a fault. Its line is written when the fault ends, or at the next flush. */
  void begin(FaultLine fault) {
    lasting.add(fault);
  }

  void end(FaultLine fault, long nanos) {
    if (lasting.remove(fault)) {
      write(new FaultLine(fault.what(), fault.call(), OptionalLong.of(nanos)));
    }
  }

  /** Writes everything recorded so far to the file, unless the disk fails. */
  void flush() {
    lasting.forEach(this::write);
    lasting.clear();
    try {
      lines.flush();
    } catch (IOException refused) {
      refusal = refusal.or(() -> Optional.of(refused));
    }
  }

  Optional<IOException> refusal() {
    return refusal;
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }
}
