package io.flotilla.base.runtime;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small, checksummed file that is replaced atomically. It holds a CRC32C (4 bytes), then the
 * payload. Used on a file loop.
 */
public final class SealedFile {
  private static final String NEXT = ".next";
  private static final int CRC_BYTES = 4;
  private static final int BYTES_MAX = 16 << 20;

  private final Disk disk;
  private final String directory;
  private final String path;

  /** The file {@code name} in {@code directory}, which exists. */
  public SealedFile(Disk disk, String directory, String name) {
    this.disk = disk;
    this.directory = directory;
    this.path = directory.isEmpty() ? name : directory + "/" + name;
  }

  /** Durably replaces the content with {@code message}. */
  public void write(byte[] message) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocate(CRC_BYTES + message.length);
    bytes.putInt(crc32c(message)).put(message).flip();
    disk.delete(path + NEXT);
    try (DiskFile file = disk.create(path + NEXT)) {
      file.write(0, bytes);
      file.datasync();
    }
    disk.rename(path + NEXT, path);
    disk.dirSync(directory);
  }

  /** Whether the file exists, even if it is corrupt. */
  public boolean exists() throws DiskException {
    return disk.exists(path);
  }

  /** The content; empty if the file is missing or corrupt. */
  public Optional<byte[]> read() throws DiskException {
    if (!exists()) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(path)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(BYTES_MAX, file.size()));
      file.read(0, bytes);
      bytes.flip();
      if (bytes.remaining() < CRC_BYTES) {
        return Optional.empty();
      }
      int crc = bytes.getInt();
      byte[] message = new byte[bytes.remaining()];
      bytes.get(message);
      return crc == crc32c(message) ? Optional.of(message) : Optional.empty();
    }
  }

  private static int crc32c(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
