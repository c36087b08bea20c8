package io.flotilla.raft.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.WholeFile;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The checkpoint of a small state machine: one file, replaced as a whole. On a file loop.
 *
 * <p>Layout: magic and version, length of the body, CRC32C of the body, body = header and blob. A
 * file that does not verify is damage, never an older state.
 */
final class BlobCheckpoints {
  /** A decoded checkpoint: its header and the machine's bytes. */
  record Blob(SnapshotHeader header, ByteString state) {}

  static final int BYTES_MAX = 256 << 20;

  private static final int MAGIC = 0x464c4232; // "FLB2"
  private static final int LAST_MAGIC = 0x464c4239; // "FLB9"
  private static final int PREFIX_BYTES = 16;

  private final Disk disk;
  private final String directory;
  private final WholeFile file;

  BlobCheckpoints(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
    this.file = new WholeFile(disk, directory, "checkpoint", ".next");
  }

  /** Makes the directory exist, durably. */
  void create() throws DiskException {
    disk.createDirectories(directory);
    syncNames();
  }

  /** Reads the durable checkpoint; empty if it is missing or corrupt. */
  Optional<Blob> read() throws DiskException {
    create();
    ByteString bytes = file.read(BYTES_MAX).map(ByteString::copyFrom).orElse(ByteString.EMPTY);
    Optional<Blob> blob = decode(bytes);
    if (blob.isEmpty() && (isOfLaterVersion(bytes) || isIntact(bytes))) {
      throw new DiskException.Broken(
          directory + "/checkpoint is of a format that this release does not read");
    }
    return blob;
  }

  /** No checksum covers the version. A flipped bit there is refused too, which deletes nothing. */
  private static boolean isOfLaterVersion(ByteString file) {
    if (file.size() < Integer.BYTES) {
      return false;
    }
    int magic = file.asReadOnlyByteBuffer().getInt();
    return magic > MAGIC && magic <= LAST_MAGIC;
  }

  private static boolean isIntact(ByteString file) {
    if (file.size() < PREFIX_BYTES) {
      return false;
    }
    ByteBuffer prefix = file.substring(0, PREFIX_BYTES).asReadOnlyByteBuffer();
    ByteString body = file.substring(PREFIX_BYTES);
    return prefix.getInt() == MAGIC
        && prefix.getLong() == body.size()
        && prefix.getInt() == Crc.of(body);
  }

  /** The path of the checkpoint, readable or not; empty if there is none. */
  Optional<String> file() throws DiskException {
    return file.find();
  }

  /** Makes {@code bytes}, as from {@link #encode}, the durable checkpoint. */
  void write(ByteString bytes) throws DiskException {
    file.write(bytes.asReadOnlyByteBuffer());
  }

  static ByteString encode(Blob blob) {
    try {
      ByteString.Output body = ByteString.newOutput(blob.state().size() + 128);
      CodedOutputStream out = CodedOutputStream.newInstance(body);
      out.writeInt64NoTag(blob.header().position().term());
      out.writeInt64NoTag(blob.header().position().index());
      out.writeBytesNoTag(blob.header().membership().toBytes());
      out.writeBytesNoTag(blob.state());
      out.flush();
      ByteString bytes = body.toByteString();
      ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
      prefix.putInt(MAGIC).putLong(bytes.size()).putInt(Crc.of(bytes)).flip();
      return ByteString.copyFrom(prefix).concat(bytes);
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
  }

  static Optional<Blob> decode(ByteString file) {
    if (!isIntact(file)) {
      return Optional.empty();
    }
    try {
      CodedInputStream in = file.substring(PREFIX_BYTES).newCodedInput();
      LogPosition position = new LogPosition(in.readInt64(), in.readInt64());
      Optional<Membership> membership = Membership.parse(in.readBytes());
      ByteString state = in.readBytes();
      return membership.map(members -> new Blob(new SnapshotHeader(position, members), state));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Directory entries may be only in the page cache. Without this sync the log could be compacted
   * for a checkpoint that a power loss then removes.
   */
  private void syncNames() throws DiskException {
    for (int end = directory.length(); end > 0; end = directory.lastIndexOf('/', end - 1)) {
      disk.dirSync(directory.substring(0, end));
    }
    disk.dirSync("");
  }
}
