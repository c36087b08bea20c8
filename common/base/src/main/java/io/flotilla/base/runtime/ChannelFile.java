package io.flotilla.base.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** An open file of a {@link FileDisk}. Blocks; one thread at a time changes it. */
final class ChannelFile implements DiskFile {
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();

  private final FileDisk disk;
  private final String path;
  private final FileChannel channel;

  ChannelFile(FileDisk disk, String path, FileChannel channel) {
    this.disk = disk;
    this.path = path;
    this.channel = channel;
  }

  @Override
  public long size() throws DiskException {
    try {
      return channel.size();
    } catch (IOException e) {
      throw FileDisk.broken("measure", path, e);
    }
  }

  @Override
  public void preallocate(long length) throws DiskException {
    long size = size();
    if (length <= size) {
      return;
    }
    if (disk.freeSpace() < length - size) {
      throw new DiskException.Full("no space for " + (length - size) + " more bytes of " + path);
    }
    disk.willReach(this, length);
    try {
      // Zeros are really written: a hole would promise space that a later write may not find.
      for (long position = size; position < length; ) {
        ByteBuffer zeros = ZEROS.duplicate();
        zeros.limit((int) Math.min(zeros.capacity(), length - position));
        position += channel.write(zeros, position);
      }
    } catch (IOException e) {
      throw refused(size, length, e);
    }
  }

  /**
   * The system reports a full disk or quota only as localised text. But a disk that can still
   * truncate and sync is not broken, so it must be full.
   */
  private DiskException.Full refused(long size, long length, IOException cause)
      throws DiskException {
    truncate(size);
    datasync();
    return new DiskException.Full(
        "no space for " + (length - size) + " more bytes of " + path + ": " + cause.getMessage());
  }

  @Override
  public void write(long position, ByteBuffer source) throws DiskException {
    int bytes = source.remaining();
    disk.willReach(this, position + bytes);
    try {
      long next = position;
      while (source.hasRemaining()) {
        next += channel.write(source, next);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw disk.fullOrBroken("write", path, bytes, e);
    }
  }

  @Override
  public int read(long position, ByteBuffer target) throws DiskException {
    try {
      int total = 0;
      while (target.hasRemaining()) {
        int count = channel.read(target, position + total);
        if (count < 0) {
          break;
        }
        total += count;
      }
      return total;
    } catch (IOException | IllegalArgumentException e) {
      throw FileDisk.unreadableOrBroken("read", path, e);
    }
  }

  @Override
  public void truncate(long length) throws DiskException {
    try {
      channel.truncate(length);
    } catch (IOException | IllegalArgumentException e) {
      throw disk.fullOrBroken("truncate", path, 0, e);
    }
  }

  @Override
  public void datasync() throws DiskException {
    try {
      // fdatasync: also persists the length, which is metadata needed to read the data back.
      channel.force(false);
    } catch (IOException e) {
      throw FileDisk.broken("sync", path, e);
    }
  }

  @Override
  public ByteBuffer map() throws DiskException {
    try {
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    } catch (IOException | IllegalArgumentException e) {
      throw FileDisk.broken("map", path, e);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // Closing guarantees nothing: all data that matters was synced before.
      return;
    }
  }
}
