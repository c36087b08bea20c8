package io.flotilla.base.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.check.Crc;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A small, checksummed file that is replaced atomically. It holds a CRC32C (4 bytes), then the
 * payload. Used on a file loop.
 */
public final class SealedFile {
  private static final int CRC_BYTES = 4;
  private static final int BYTES_MAX = 16 << 20;

  private final WholeFile file;

  /** Turns the content of a file into a value. */
  public interface Decoder<T> {
    T decode(byte[] message) throws InvalidProtocolBufferException;
  }

  /** The file {@code name} in {@code directory}, which exists. */
  public SealedFile(Disk disk, String directory, String name) {
    this.file = new WholeFile(disk, directory, name, ".next");
  }

  /** Durably replaces the content with {@code message}. */
  public void write(byte[] message) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocate(CRC_BYTES + message.length);
    file.write(bytes.putInt(Crc.of(message)).put(message).flip());
  }

  /** Whether the file exists, even if it is corrupt. */
  public boolean exists() throws DiskException {
    return file.find().isPresent();
  }

  /** The content; empty if the file is missing or corrupt. */
  public Optional<byte[]> read() throws DiskException {
    return file.read(BYTES_MAX).flatMap(SealedFile::unseal);
  }

  /** Like {@link #read()}, and also empty if {@code decoder} finds the content malformed. */
  public <T> Optional<T> read(Decoder<T> decoder) throws DiskException {
    Optional<byte[]> message = read();
    try {
      return message.isPresent() ? Optional.of(decoder.decode(message.get())) : Optional.empty();
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.empty();
    }
  }

  private static Optional<byte[]> unseal(ByteBuffer bytes) {
    if (bytes.remaining() < CRC_BYTES) {
      return Optional.empty();
    }
    int crc = bytes.getInt();
    byte[] message = new byte[bytes.remaining()];
    bytes.get(message);
    return crc == Crc.of(message) ? Optional.of(message) : Optional.empty();
  }
}
