package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Request;
import io.flotilla.sim.history.OpStatus;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the timings of a drill on disk until its end. The history cannot stand in for them, because
 * it has neither transactions nor intended starts. One thread.
 */
final class TimingFile implements Closeable {
  private static final List<Request.Kind> KINDS = List.of(Request.Kind.values());
  private static final List<OpStatus> STATUSES = List.of(OpStatus.values());

  private final Path file;
  private final DataOutputStream out;
  private long count;
  private Optional<IOException> refusal = Optional.empty();

  TimingFile(Path directory) throws IOException {
    this.file = directory.resolve("timings.tmp");
    this.out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  /** After an error nothing more is written, and {@link #read} throws it. */
  void write(OperationTiming call) {
    if (refusal.isPresent()) {
      return;
    }
    try {
      out.writeByte(KINDS.indexOf(call.kind()));
      out.writeInt(call.shard());
      out.writeLong(call.due());
      out.writeLong(call.call());
      out.writeLong(call.returned());
      out.writeByte(STATUSES.indexOf(call.status()));
      count++;
    } catch (IOException refused) {
      refusal = Optional.of(refused);
    }
  }

  void read(Consumer<OperationTiming> consumer) throws IOException {
    if (refusal.isPresent()) {
      throw new IOException("the timings could not be written", refusal.get());
    }
    out.flush();
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      for (long i = 0; i < count; i++) {
        consumer.accept(
            new OperationTiming(
                KINDS.get(in.readByte()),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                STATUSES.get(in.readByte())));
      }
    }
  }

  @Override
  public void close() throws IOException {
    try {
      out.close();
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
