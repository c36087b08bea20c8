package io.flotilla.sim;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** An open file of a simulated process. */
final class SimFile implements DiskFile {
  private final SimDisk disk;
  private final ProcessRun life;
  private final SimInode inode;
  private final String name;
  private boolean closed;

  SimFile(SimDisk disk, ProcessRun life, SimInode inode, String name) {
    this.disk = disk;
    this.life = life;
    this.inode = inode;
    this.name = name;
  }

  @Override
  public long size() throws DiskException {
    admit(DiskCall.SIZE);
    return inode.size();
  }

  @Override
  public void preallocate(long length) throws DiskException {
    admit(DiskCall.RESIZE);
    disk.calls().begin(IoKind.LENGTH, length, 0);
    if (length <= inode.size()) {
      return;
    }
    if (!disk.resize(inode, length)) {
      throw new DiskException.Full("no space for " + length + " bytes of " + name);
    }
    disk.wrote(length - inode.size());
    inode.extend(length);
  }

  @Override
  public void write(long position, ByteBuffer source) throws DiskException {
    admit(DiskCall.WRITE);
    if (disk.calls().isDoomed(IoKind.WRITE)) {
      writePrefix(position, source);
      disk.calls().die();
    }
    int bytes = source.remaining();
    disk.calls().spend(IoKind.WRITE, bytes);
    disk.calls().note(IoKind.WRITE, digest(position, source));
    if (disk.calls().isFailing(IoKind.WRITE)) {
      writePrefix(position, source);
      throw disk.calls().injected(IoKind.WRITE);
    }
    long writable = disk.writableBytes(position);
    if (writable < bytes) {
      long stored = Math.min(writable, inode.size() - position);
      if (stored > 0) {
        inode.write(position, source.slice(source.position(), (int) stored));
      }
      throw disk.full("write " + name);
    }
    if (!disk.resize(inode, Math.max(inode.size(), position + bytes))) {
      throw disk.full("write " + name);
    }
    disk.wrote(bytes);
    inode.write(position, source);
  }

  @Override
  public int read(long position, ByteBuffer target) throws DiskException {
    admit(DiskCall.READ);
    disk.calls().begin(IoKind.READ, position, target.remaining());
    return inode.read(position, target);
  }

  @Override
  public void truncate(long length) throws DiskException {
    admit(DiskCall.RESIZE);
    disk.calls().begin(IoKind.LENGTH, length, 0);
    if (length < inode.size()) {
      disk.resize(inode, length);
      inode.truncate(length);
    }
  }

  @Override
  public void datasync() throws DiskException {
    admit(DiskCall.SYNC);
    if (disk.calls().isDoomed(IoKind.SYNC)) {
      disk.calls().die();
    }
    disk.calls().spend(IoKind.SYNC, 0);
    disk.calls().note(IoKind.SYNC, inode.size());
    if (disk.calls().isFailing(IoKind.SYNC)) {
      inode.failSync(disk.random());
      throw disk.calls().injected(IoKind.SYNC);
    }
    inode.sync();
  }

  @Override
  public ByteBuffer map() throws DiskException {
    admit(DiskCall.MAP);
    disk.calls().begin(IoKind.READ, inode.size(), 0);
    return disk.mappings().add(name, inode.snapshot());
  }

  @Override
  public void close() {
    closed = true;
  }

  private void admit(DiskCall call) throws DiskException {
    if (!life.isAlive()) {
      throw new SimCrash(life.name);
    }
    if (closed) {
      throw disk.broken("closed: " + name);
    }
    disk.calls().admit(call, name);
  }

  /** A call cut short: within the file's length any prefix is written, beyond it nothing. */
  private void writePrefix(long position, ByteBuffer source) {
    long room = Math.max(0, inode.size() - position);
    int most = (int) Math.min(source.remaining(), room);
    ByteBuffer prefix = source.duplicate();
    prefix.limit(source.position() + disk.random().nextInt(most + 1));
    inode.write(position, prefix);
  }

  private static long digest(long position, ByteBuffer source) {
    CRC32C crc = new CRC32C();
    crc.update(source.duplicate());
    return (position << 32) ^ crc.getValue();
  }
}
