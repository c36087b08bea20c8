package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;

/**
 * A new file that is written sequentially. Space is preallocated in growing steps, so that a full
 * disk fails at a safe point. The excess is truncated at the end. On the file loop.
 */
public final class AppendFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final long CLAIM_BYTES_MAX = 16 << 20;

  private final DiskFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private long flushed;
  private long claimed;

  private AppendFile(DiskFile file) {
    this.file = file;
  }

  public static AppendFile create(Disk disk, String path) throws DiskException {
    return new AppendFile(disk.create(path));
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

  /** Overwrites the start of the file. */
  void rewriteHead(ByteBuffer head) throws DiskException {
    flush();
    file.write(0, head);
  }

  /** Truncates the file to its content and syncs it. The directory is not synced. */
  public void finish() throws DiskException {
    flush();
    if (claimed != flushed) {
      file.truncate(flushed);
    }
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
    if (end > claimed) {
      if (claimed > 0) {
        // Sync in steps: one large sync would delay all others, including the log's.
        file.datasync();
      }
      long more = Math.min(Math.max(claimed / 8, BUFFER_BYTES), CLAIM_BYTES_MAX);
      claimed = Math.max(end, claimed + more);
      file.preallocate(claimed);
    }
    file.write(flushed, buffer.flip());
    buffer.clear();
    flushed = end;
  }
}
