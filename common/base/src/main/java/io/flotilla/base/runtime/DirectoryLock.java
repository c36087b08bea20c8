package io.flotilla.base.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The lock of a directory: a locked file that names the process which holds it. Any thread. */
final class DirectoryLock implements Disk.Lock {
  /**
   * The locks of this process. File locks are per process: closing a second channel on a locked
   * file silently releases the lock, so none may be opened.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /** Second channels on files that another copy of this class has locked. */
  private static final Set<FileChannel> NEVER_CLOSED = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel channel;

  private DirectoryLock(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  static DirectoryLock take(Path path) throws DiskException {
    if (!HELD.add(path)) {
      throw new DiskException.Broken(path + " is locked by this process");
    }
    boolean taken = false;
    try {
      DirectoryLock lock =
          take(path, FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      taken = true;
      return lock;
    } catch (IOException e) {
      throw e instanceof DiskException known ? known : FileDisk.broken("lock", path.toString(), e);
    } finally {
      if (!taken) {
        HELD.remove(path);
      }
    }
  }

  private static DirectoryLock take(Path path, FileChannel channel) throws IOException {
    boolean taken = false;
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        String holder = Files.readString(path).strip();
        throw new DiskException.Broken(
            path + " is locked by " + (holder.isEmpty() ? "another process" : "process " + holder));
      }
      writeProcessId(channel);
      taken = true;
      return new DirectoryLock(path, channel);
    } catch (OverlappingFileLockException inAnotherClassLoader) {
      taken = NEVER_CLOSED.add(channel);
      throw new DiskException.Broken(path + " is locked by this process");
    } finally {
      if (!taken) {
        channel.close();
      }
    }
  }

  private static void writeProcessId(FileChannel channel) {
    try {
      channel.truncate(0);
      String self = ProcessHandle.current().pid() + "\n";
      channel.write(ByteBuffer.wrap(self.getBytes(StandardCharsets.US_ASCII)));
    } catch (IOException full) {
      // The id only improves a message. The lock holds without it.
    }
  }

  @Override
  public void close() {
    if (!channel.isOpen()) {
      return;
    }
    try {
      channel.close();
    } catch (IOException e) {
      throw new AssertionError("closing " + path, e);
    } finally {
      HELD.remove(path);
    }
  }
}
