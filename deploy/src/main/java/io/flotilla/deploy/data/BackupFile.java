package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;

/** A file of a backup while it is written: a record a line, as export writes them. One thread. */
final class BackupFile implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final FileChannel channel;
  private final DigestOutputStream digest;
  private final OutputStream out;
  private long bytes;

  BackupFile(Path path) throws IOException {
    this.channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.digest = new DigestOutputStream(Channels.newOutputStream(channel), Checksums.sha256());
    this.out = new BufferedOutputStream(digest, BUFFER_BYTES);
  }

  void write(ByteString key, ByteString value) throws IOException {
    JsonLine.write(out, key, value);
    out.write('\n');
    bytes += key.size() + value.size();
  }

  /** Bytes of keys and values. */
  long bytes() {
    return bytes;
  }

  /** Syncs the file and returns its checksum. */
  byte[] finish() throws IOException {
    out.flush();
    channel.force(true);
    return digest.getMessageDigest().digest();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
