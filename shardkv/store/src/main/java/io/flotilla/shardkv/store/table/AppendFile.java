package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** A new file that is written sequentially. On the file loop. */
public final class AppendFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;

  /** Syncs come in steps: one large sync would delay all others, including the log's. */
  private static final long UNSYNCED_BYTES_MAX = 2 << 20;

  private final Disk disk;
  private final String path;
  private final DiskFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private long flushed;
  private long synced;

  private AppendFile(Disk disk, String path, DiskFile file) {
    this.disk = disk;
    this.path = path;
    this.file = file;
  }

  public static AppendFile create(Disk disk, String path) throws DiskException {
    return new AppendFile(disk, path, disk.create(path));
  }

  /** Goes on at the end of a file that exists. */
  public static AppendFile resume(Disk disk, String path) throws DiskException {
    AppendFile resumed = new AppendFile(disk, path, disk.open(path));
    try {
      resumed.flushed = resumed.file.size();
    } catch (DiskException failure) {
      resumed.close();
      throw failure;
    }
    return resumed;
  }

  /** Bytes appended so far. */
  public long length() {
    return flushed + buffer.position();
  }

  public void append(byte[] bytes, int from, int length) throws DiskException {
    int done = 0;
    while (done < length) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int step = Math.min(buffer.remaining(), length - done);
      buffer.put(bytes, from + done, step);
      done += step;
    }
  }

  /** Appends a value without another copy, and feeds it to {@code checksums}. */
  void append(ByteString value, CRC32C... checksums) throws DiskException {
    int done = 0;
    while (done < value.size()) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int from = buffer.position();
      int step = Math.min(buffer.remaining(), value.size() - done);
      value.substring(done, done + step).copyTo(buffer);
      for (CRC32C checksum : checksums) {
        checksum.update(buffer.array(), from, step);
      }
      done += step;
    }
  }

  /** Overwrites the start of the file. */
  void rewriteHead(ByteBuffer head) throws DiskException {
    flush();
    file.write(0, head);
  }

  /** Syncs the file. The directory is not synced. */
  public void finish() throws DiskException {
    flush();

    file.datasync();
  }

  /** The finished file, mapped. */
  ByteBuffer map() throws DiskException {
    return file.map();
  }

  @Override
  public void close() {
    file.close();
  }

  private void flush() throws DiskException {
    long end = length();
    if (flushed - synced >= UNSYNCED_BYTES_MAX) {
      file.datasync();
      synced = flushed;
    }
    if (disk.freeSpace() < end - flushed) {
      throw new DiskException.Full("no space for " + (end - flushed) + " more bytes of " + path);
    }
    file.write(flushed, buffer.flip());
    buffer.clear();
    flushed = end;
  }
}
