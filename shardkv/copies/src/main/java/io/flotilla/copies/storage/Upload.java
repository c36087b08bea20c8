package io.flotilla.copies.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;

/** A file that is being written. Closing it without {@link #finish} discards it. One thread. */
public abstract class Upload extends OutputStream {
  /** No upload takes this long, so an older one belongs to a process that was killed. */
  static final Duration ABANDONED = Duration.ofDays(1);

  /**
   * Makes the file durable and visible.
   *
   * @throws java.nio.file.FileAlreadyExistsException if another upload has taken the name
   */
  public abstract void finish() throws IOException;

  @Override
  public final void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public abstract void write(byte[] bytes, int offset, int length) throws IOException;

  @Override
  public abstract void close() throws IOException;

  /** Passes a file through this process. */
  static void copy(Storage from, String name, Storage to) throws IOException {
    try (InputStream in = from.open(name);
        Upload out = to.create(name)) {
      in.transferTo(out);
      out.finish();
    }
  }
}
