package io.flotilla.base.runtime;

import com.google.common.collect.MapMaker;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * A {@link Disk} that is a directory of the machine's file system.
 *
 * <p>Any thread may call it, and every call may block.
 */
public final class FileDisk implements Disk {
  /** File systems refuse writes while they still report a little free space. */
  private static final long NEARLY_FULL_BYTES = 4 << 20;

  /** The words of glibc and musl for EIO, and for the errors of a file system's own checks. */
  private static final List<String> DISK_ERRORS =
      List.of("Input/output error", "I/O error", "Bad message", "Structure needs cleaning");

  private static final String NO_INODES = "; bytes are free, so check inodes (df -i) and quotas";

  /** The root may have to stay open to the host's other users, as /tmp does. */
  private static final FileAttribute<?>[] NEW_FILE = mode("rw-rw----");

  private static final FileAttribute<?>[] NEW_DIRECTORY = mode("rwxrwx---");

  private final Path root;
  private final Share share;
  private volatile Limits limits;

  /** Weak, so that closed files drop out by themselves. */
  private final Set<DiskFile> files =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  private final Set<Lock> locks = ConcurrentHashMap.newKeySet();

  /** What the disk leaves free and may take. The size is present only with a limit. */
  private record Limits(long reserveBytes, long limitBytes, Optional<DirectorySize> size) {}

  /** Given the free bytes of the volume, or those below the limit, says how many it may use. */
  private record Share(LongUnaryOperator ofVolume, LongUnaryOperator ofLimit) {
    static final Share ALL = new Share(free -> free, free -> free);
  }

  private FileDisk(Path root, Limits limits, Share share) {
    this.root = root;
    this.limits = limits;
    this.share = share;
  }

  /** The umask lowers it further. */
  private static FileAttribute<?>[] mode(String permissions) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /** A disk over {@code root}, created if missing. */
  public static FileDisk open(Path root) throws DiskException {
    return open(root, 0);
  }

  /**
   * A disk over {@code root} that leaves the last {@code reserveBytes} of the volume alone: space
   * in which the system, its logs and the operator can still work.
   */
  public static FileDisk open(Path root, long reserveBytes) throws DiskException {
    try {
      if (!Files.isDirectory(root)) {
        createDurably(root.toAbsolutePath());
      }
      Path real = root.toRealPath();
      if (!Files.isWritable(real)) {
        throw new DiskException.Broken(real + " is not writable");
      }
      return new FileDisk(real, new Limits(reserveBytes, 0, Optional.empty()), Share.ALL);
    } catch (DiskException e) {
      throw e;
    } catch (IOException e) {
      throw new DiskException.Broken("cannot use directory " + root + ": " + reason(e), e);
    }
  }

  /**
   * The same disk, which counts as full when its files take {@code bytes}; 0 for no limit.
   *
   * @param clock in nanoseconds; paces the measurements of the directory
   */
  public FileDisk limitedTo(long bytes, LongSupplier clock) {
    return limitedTo(bytes, root, clock);
  }

  /** The same for the files below {@code directory}, which contains this disk and maybe others. */
  public FileDisk limitedTo(long bytes, Path directory, LongSupplier clock) {
    return bytes == 0
        ? this
        : new FileDisk(
            root,
            new Limits(
                limits.reserveBytes(), bytes, Optional.of(new DirectorySize(directory, clock))),
            share);
  }

  /**
   * Replaces the reserve and the limit, also while the disk is in use. A limit that was set before
   * must have been for the same {@code directory}. May block.
   */
  public void changeLimits(long reserveBytes, long limitBytes, Path directory, LongSupplier clock) {
    Optional<DirectorySize> size =
        limitBytes == 0
            ? Optional.empty()
            : limits.size().or(() -> Optional.of(new DirectorySize(directory, clock)));
    limits = new Limits(reserveBytes, limitBytes, size);
  }

  /** The same disk beside others on its volume, of which some may also share its limit. */
  public FileDisk sharing(LongUnaryOperator partOfVolume, LongUnaryOperator partOfLimit) {
    return new FileDisk(root, limits, new Share(partOfVolume, partOfLimit));
  }

  /** A power loss could otherwise drop the new directory with everything that was synced in it. */
  private static void createDurably(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !Files.isDirectory(directory)) {
      createDurably(parent);
      Files.createDirectories(directory);
      sync(parent);
    }
  }

  /** Makes the names in {@code directory} durable. */
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public DiskFile create(String path) throws DiskException {
    return channel(path, "create", StandardOpenOption.CREATE_NEW);
  }

  @Override
  public DiskFile open(String path) throws DiskException {
    return channel(path, "open");
  }

  @Override
  public boolean exists(String path) throws DiskException {
    Path name = resolve(path);
    try {
      // Files.exists also returns false on an I/O error.
      Files.readAttributes(name, BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw broken("look for", path, e);
    }
  }

  @Override
  public void createDirectories(String path) throws DiskException {
    Path directory = resolve(path);
    perform("create directory", path, () -> Files.createDirectories(directory, NEW_DIRECTORY));
  }

  @Override
  public List<String> list(String directory) throws DiskException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(resolve(directory))) {
      for (Path entry : entries) {
        names.add(entry.getName(entry.getNameCount() - 1).toString());
      }
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException | RuntimeException e) {
      throw broken("list", directory, e);
    }
    names.sort(null);
    return names;
  }

  @Override
  public void link(String existing, String path) throws DiskException {
    Path source = resolve(existing);
    Path name = resolve(path);
    perform("link " + existing + " as", path, () -> Files.createLink(name, source));
  }

  @Override
  public boolean isLinked(String path) throws DiskException {
    Path name = resolve(path);
    try {
      return name.getFileSystem().supportedFileAttributeViews().contains("unix")
          && (int) Files.getAttribute(name, "unix:nlink") > 1;
    } catch (IOException e) {
      throw broken("count the names of", path, e);
    }
  }

  @Override
  public void rename(String from, String to) throws DiskException {
    Path source = resolve(from);
    Path target = resolve(to);
    perform(
        "rename " + from + " to",
        to,
        () -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void delete(String path) throws DiskException {
    Path name = resolve(path);
    perform("delete", path, () -> Files.deleteIfExists(name));
  }

  @Override
  public void dirSync(String directory) throws DiskException {
    Path path = resolve(directory);
    try {
      sync(path);
    } catch (IOException e) {
      throw broken("sync directory", directory, e);
    }
  }

  @Override
  public long freeSpace() throws DiskException {
    Limits now = limits;
    long onVolume = share.ofVolume().applyAsLong(Math.max(0, usableBytes() - now.reserveBytes()));
    return now.size()
        .map(used -> share.ofLimit().applyAsLong(Math.max(0, now.limitBytes() - used.bytes())))
        .map(belowLimit -> Math.min(belowLimit, onVolume))
        .orElse(onVolume);
  }

  /** Counts against the limit that {@code file} is about to be written up to {@code end}. */
  void willReach(DiskFile file, long end) throws DiskException {
    Optional<DirectorySize> size = limits.size();
    if (size.isPresent()) {
      size.get().grew(Math.max(0, end - file.size()));
    }
  }

  @Override
  public Lock lock(String path) throws DiskException {
    Lock lock = DirectoryLock.take(resolve(path));
    locks.add(lock);
    return lock;
  }

  /**
   * Closes the files and then the locks that were opened through this object, as the end of a
   * process does. A node leaves its log open when it stops, and everything when it fails.
   */
  public void closeAll() {
    files.forEach(DiskFile::close);
    locks.forEach(Lock::close);
    locks.clear();
  }

  static DiskException.Broken broken(String what, String path, Exception cause) {
    return new DiskException.Broken("cannot " + what + " " + path + ": " + reason(cause), cause);
  }

  /**
   * Java reports no errno, so only the message tells a disk's error from a refused call. A message
   * in another language counts as a refusal, which is the safe side.
   */
  static DiskException unreadableOrBroken(String what, String path, Exception cause) {
    return isDiskError(cause)
        ? new DiskException.Unreadable("cannot " + what + " " + path + ": " + reason(cause))
        : broken(what, path, cause);
  }

  private static boolean isDiskError(Exception cause) {
    return DISK_ERRORS.stream().anyMatch(String.valueOf(cause.getMessage())::endsWith);
  }

  /**
   * Java reports no errno, only a localised message. So a failure also counts as Full if the volume
   * lacks free space for the {@code bytes} of the call. A false Full is safe: the call is retried,
   * and only a sync guarantees anything.
   */
  DiskException fullOrBroken(String what, String path, long bytes, Exception cause) {
    // Subclasses name other causes: a missing file, a closed channel, denied access.
    boolean isUnnamed =
        cause.getClass() == IOException.class || cause.getClass() == FileSystemException.class;
    String words = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    boolean saysFull =
        words.endsWith("no space left on device") || words.endsWith("quota exceeded");
    if (isUnnamed && (saysFull || usableBytes() < bytes + NEARLY_FULL_BYTES)) {
      boolean hasBytes = usableBytes() >= bytes + NEARLY_FULL_BYTES;
      return new DiskException.Full(
          "no space to "
              + what
              + " "
              + path
              + ": "
              + cause.getMessage()
              + (hasBytes ? NO_INODES : ""));
    }
    return broken(what, path, cause);
  }

  /**
   * Not by {@link Files#getFileStore}, which needs the table of mounts and fails in a chroot. A
   * file system that reports no size at all is full when it refuses a write.
   */
  private long usableBytes() {
    long usable = root.toFile().getUsableSpace();
    return usable == 0 && root.toFile().getTotalSpace() == 0 ? Long.MAX_VALUE : usable;
  }

  /** Includes the exception type, because the message is often only the file name. */
  private static String reason(Exception e) {
    return e.getClass().getSimpleName() + " " + e.getMessage();
  }

  private DiskFile channel(String path, String what, OpenOption... how) throws DiskException {
    Path name = resolve(path);
    Set<OpenOption> options = new LinkedHashSet<>(List.of(how));
    options.add(StandardOpenOption.READ);
    options.add(StandardOpenOption.WRITE);
    try {
      FileChannel channel = FileChannel.open(name, options, NEW_FILE);
      DiskFile file = new ChannelFile(this, path, channel);
      files.add(file);
      return file;
    } catch (IOException e) {
      boolean isExisting = how.length == 0;
      throw isExisting && isDiskError(e)
          ? unreadableOrBroken(what, path, e)
          : fullOrBroken(what, path, 0, e);
    }
  }

  /**
   * Resolves a relative path. Names come from files and configuration and must not escape the root.
   */
  private Path resolve(String path) throws DiskException {
    if (path.isEmpty()) {
      return root;
    }
    for (String name : path.split("/", -1)) {
      if (name.isEmpty() || name.equals(".") || name.equals("..") || name.indexOf('\0') >= 0) {
        throw new DiskException.Broken("path " + path + " does not stay inside the directory");
      }
    }
    return root.resolve(path);
  }

  private void perform(String what, String path, Step step) throws DiskException {
    try {
      step.run();
    } catch (IOException e) {
      throw fullOrBroken(what, path, 0, e);
    }
  }

  /** One call of the file system; what it returns does not matter. */
  private interface Step {
    Object run() throws IOException;
  }
}
