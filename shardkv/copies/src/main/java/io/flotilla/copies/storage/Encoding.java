package io.flotilla.copies.storage;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * How files are stored: compressed with gzip or not, and then encrypted or not. A reader tells both
 * from the first bytes, so the content itself must begin as text does.
 */
public final class Encoding {
  /** Bytes as they are. */
  public static final Encoding PLAIN = new Encoding(false, Optional.empty());

  /** The length of a key. */
  public static final int KEY_BYTES = 32;

  private static final byte[] GZIP = {0x1f, (byte) 0x8b};
  private static final byte[] ENCRYPTED = "\0FLOTEN1".getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFER_BYTES = 1 << 15;

  private final boolean isCompressed;
  private final Optional<Encryption> encryption;

  private Encoding(boolean isCompressed, Optional<Encryption> encryption) {
    this.isCompressed = isCompressed;
    this.encryption = encryption;
  }

  /** This encoding with compression. */
  public Encoding compressed() {
    return new Encoding(true, encryption);
  }

  /** This encoding with a key of 32 random bytes. */
  public Encoding encrypted(byte[] key) {
    return new Encoding(isCompressed, Optional.of(new Encryption(key)));
  }

  /** Whether files are stored byte for byte. */
  public boolean isPlain() {
    return !isCompressed && !isEncrypted();
  }

  /** Whether there is a key. */
  public boolean isEncrypted() {
    return encryption.isPresent();
  }

  /** A text that is equal for equal compression and key, and does not reveal the key. */
  public String id() {
    return (isCompressed ? "gzip" : "plain")
        + encryption.map(key -> "+" + HexFormat.of().formatHex(key.id())).orElse("");
  }

  Upload encode(Upload stored, String name) throws IOException {
    if (isPlain()) {
      return stored;
    }
    OutputStream out = new Unclosed(stored);
    if (encryption.isPresent()) {
      out.write(ENCRYPTED);
      out.write(encryption.get().id());
      out = encryption.get().encrypt(out, name);
    }
    if (isCompressed) {
      out = new FastGzip(out);
    }
    return new Layered(new BufferedOutputStream(out, BUFFER_BYTES), stored);
  }

  InputStream decode(InputStream stored, String name, String path) throws IOException {
    InputStream in = new BufferedInputStream(stored, BUFFER_BYTES);
    if (startsWith(in, ENCRYPTED)) {
      Encryption key =
          encryption.orElseThrow(() ->
              new WrongEncryptionKey(path, "is encrypted; give its key with --encryption-key"));
      in.readNBytes(ENCRYPTED.length);
      byte[] id = in.readNBytes(Encryption.ID_BYTES);
      if (id.length < Encryption.ID_BYTES) {
        throw new DamagedFile(path, "it ends early");
      }
      if (!Arrays.equals(id, key.id())) {
        throw new WrongEncryptionKey(path, "wrong key; it was encrypted with another one");
      }
      in =
          new BufferedInputStream(checked(key.decrypt(in, name), path, "its authentication fails"));
    } else if (isEncrypted()) {
      // Otherwise anyone who can write to the storage could replace a file without the key.
      throw new WrongEncryptionKey(path, "is not encrypted, but --encryption-key was given");
    }
    if (!startsWith(in, GZIP)) {
      return in;
    }
    String sign = "it cannot be decompressed";
    try {
      return checked(new GZIPInputStream(in, BUFFER_BYTES), path, sign);
    } catch (IOException failure) {
      throw blame(failure, path, sign);
    }
  }

  private static boolean startsWith(InputStream in, byte[] magic) throws IOException {
    in.mark(magic.length);
    byte[] first = in.readNBytes(magic.length);
    in.reset();
    return Arrays.equals(first, magic);
  }

  private static IOException blame(IOException failure, String path, String sign) {
    if (failure instanceof FileSystemException ofDisk) {
      return new DamagedFile(path, Objects.requireNonNullElse(ofDisk.getReason(), sign));
    }
    return failure instanceof StoreFailure || failure instanceof DamagedFile
        ? failure
        : new DamagedFile(path, sign);
  }

  /** Reports a decoder's failure as damage. */
  private static InputStream checked(InputStream decoder, String path, String sign) {
    return new TranslatedInput(decoder, failure -> blame(failure, path, sign));
  }

  /** The default level takes three times as long, for files that are only a little smaller. */
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  /** A layer writes its last bytes when it is closed, which must not discard the upload. */
  private static final class Unclosed extends FilterOutputStream {
    Unclosed(Upload stored) {
      super(stored);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void close() {}
  }

  private static final class Layered extends Upload {
    private final OutputStream layers;
    private final Upload stored;

    Layered(OutputStream layers, Upload stored) {
      this.layers = layers;
      this.stored = stored;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      layers.write(bytes, offset, length);
    }

    @Override
    public void finish() throws IOException {
      layers.close();
      stored.finish();
    }

    @Override
    public void close() throws IOException {
      stored.close();
    }
  }
}
