package io.flotilla.base.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The lock of a directory: a locked file that names the process which holds it. Any thread.
 *
 * <p>A process loses its POSIX locks on a file whenever it closes that file. So an application that
 * zips the directory of its embedded node would let a second instance in. Two things prevent that:
 *
 * <ul>
 *   <li>The file names its holder, and counts as locked while that runs. The name has the process's
 *       start, because ids are reused, and the file's inode, because a copy is not locked.
 *   <li>Another container cannot see that process, so the holder also {@linkplain #renew locks the
 *       file again}. Java allows no overlapping locks, and unlocking first would leave a gap. So
 *       the holder alternates between two parts of the file, and a newcomer must get both.
 * </ul>
 */
final class DirectoryLock implements Disk.Lock {
  private static final int HOLDER_BYTES_MAX = 256;

  /** The locks of this process. No second channel may be opened on them. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /** Second channels on files that another copy of this class has locked. */
  private static final Set<FileChannel> NEVER_CLOSED = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel channel;
  private FileLock part;

  private DirectoryLock(Path path, FileChannel channel, FileLock part) {
    this.path = path;
    this.channel = channel;
    this.part = part;
  }

  static DirectoryLock take(Path path) throws DiskException {
    if (!HELD.add(path)) {
      throw lockedBy(path, "this process");
    }
    boolean taken = false;
    try {
      DirectoryLock lock = take(path, FileChannel.open(path, CREATE, READ, WRITE));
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
    try (FileLock first = tryPart(channel, 0).orElse(null)) {
      Optional<FileLock> second = first == null ? Optional.empty() : tryPart(channel, 1);
      String holder = holderIn(channel);
      String pid = holder.lines().findFirst().orElse("");
      if (second.isEmpty() || runs(pid, holder, path)) {
        throw lockedBy(path, pid.isEmpty() ? "another process" : "process " + pid);
      }
      write(channel, nameOf(ProcessHandle.current(), path));
      taken = true;
      return new DirectoryLock(path, channel, second.get());
    } catch (OverlappingFileLockException inAnotherClassLoader) {
      taken = NEVER_CLOSED.add(channel);
      throw lockedBy(path, "this process");
    } finally {
      if (!taken) {
        channel.close();
      }
    }
  }

  @Override
  public synchronized void renew() {
    try {
      Optional<FileLock> other = tryPart(channel, 1 - part.position());
      if (other.isPresent()) {
        FileLock previous = part;
        part = other.get();
        previous.release();
      }
    } catch (IOException | OverlappingFileLockException notNow) {
      // A newcomer is finding the file locked, or the lock is closed.
    }
  }

  @Override
  public synchronized void close() {
    if (!channel.isOpen()) {
      return;
    }
    try {
      write(channel, "");
      channel.close();
    } catch (IOException e) {
      throw new AssertionError("closing " + path, e);
    } finally {
      HELD.remove(path);
    }
  }

  /** Earlier releases lock the whole file, which conflicts with either part. */
  private static Optional<FileLock> tryPart(FileChannel channel, long position) throws IOException {
    return Optional.ofNullable(channel.tryLock(position, 1, /* shared= */ false));
  }

  /** A process that has died has no command line, even before its parent has noticed. */
  private static boolean runs(String pid, String holder, Path path) throws IOException {
    Optional<ProcessHandle> process =
        pid.matches("[0-9]{1,18}") ? ProcessHandle.of(Long.parseLong(pid)) : Optional.empty();
    return process.isPresent()
        && !process.get().equals(ProcessHandle.current())
        && process.get().info().commandLine().isPresent()
        && process.get().info().startInstant().isPresent()
        && holder.equals(nameOf(process.get(), path));
  }

  private static String nameOf(ProcessHandle process, Path path) throws IOException {
    Object inode = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    String start = process.info().startInstant().map(Object::toString).orElse("");
    return process.pid() + "\n" + start + " " + inode + "\n";
  }

  /** Through the channel, because closing another one would unlock the file. */
  private static String holderIn(FileChannel channel) {
    ByteBuffer bytes = ByteBuffer.allocate(HOLDER_BYTES_MAX);
    try {
      channel.read(bytes, 0);
    } catch (IOException unreadable) {
      return "";
    }
    return US_ASCII.decode(bytes.flip()).toString();
  }

  private static void write(FileChannel channel, String holder) {
    try {
      channel.truncate(0);
      channel.write(US_ASCII.encode(holder), 0);
    } catch (IOException full) {
      // A node must start on a full disk, and the POSIX lock holds without the name.
    }
  }

  private static DiskException lockedBy(Path path, String holder) {
    return new DiskException.Broken(path + " is locked by " + holder);
  }
}
