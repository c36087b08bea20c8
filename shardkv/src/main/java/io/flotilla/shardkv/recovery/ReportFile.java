package io.flotilla.shardkv.recovery;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The file with all lines of a {@link LossReport}, which exists only if there is one. The operator
 * also sees its warnings and its first keys.
 */
final class ReportFile implements AutoCloseable {
  private static final String NAME = "losses.txt";
  private static final int SHOWN_KEYS_MAX = 20;

  private final String directory;
  private final Disk disk;
  private final RecoveryListener listener;
  private Optional<DiskFile> file = Optional.empty();
  private long bytes;
  private long keys;

  ReportFile(String directory, Disk disk, RecoveryListener listener) {
    this.directory = directory;
    this.disk = disk;
    this.listener = listener;
  }

  void warn(String line) throws DiskException {
    listener.say(line);
    append(line);
  }

  /** Adds a line about one key. */
  void name(String line) throws DiskException {
    if (keys++ < SHOWN_KEYS_MAX) {
      listener.say(line);
    }
    append(line);
  }

  /** Makes the file durable, and says where it is. */
  void finish() throws DiskException {
    if (file.isPresent()) {
      file.get().datasync();
      disk.dirSync("");
      String more = keys > SHOWN_KEYS_MAX ? ", and " + (keys - SHOWN_KEYS_MAX) + " more" : "";
      listener.say(directory + "/" + NAME + " lists these possible losses" + more);
    }
  }

  @Override
  public void close() {
    file.ifPresent(DiskFile::close);
  }

  /** A run that resumes writes the same lines again. */
  private void append(String line) throws DiskException {
    if (file.isEmpty()) {
      file = Optional.of(disk.exists(NAME) ? disk.open(NAME) : disk.create(NAME));
    }
    byte[] text = (line + "\n").getBytes(StandardCharsets.UTF_8);
    file.orElseThrow().write(bytes, ByteBuffer.wrap(text));
    bytes += text.length;
  }
}
