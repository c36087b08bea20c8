package io.flotilla.copies.storage;

import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.text.Reasons;
import io.flotilla.copies.CopyFailure;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Files in a local directory, which only their owner can read because they hold every record. */
public final class DirectoryStorage implements Directory {
  private static final String UNFINISHED = ".flotilla-upload-";
  private static final String LOCK = ".flotilla-lock";
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path directory;

  public DirectoryStorage(Path directory) {
    this.directory = directory;
  }

  @Override
  public Storage child(String name) {
    return new DirectoryStorage(directory.resolve(name));
  }

  @Override
  public Storage parent() {
    Path absolute = directory.toAbsolutePath().normalize();
    return new DirectoryStorage(Objects.requireNonNullElse(absolute.getParent(), absolute));
  }

  @Override
  public Upload create(String name) throws IOException {
    createDurably(directory.toAbsolutePath());
    return new FileUpload(directory.resolve(name));
  }

  @Override
  public InputStream open(String name, long offset) throws IOException {
    Path file = directory.resolve(name);
    InputStream in = Channels.newInputStream(FileChannel.open(file).position(offset));
    return new TranslatedInput(in, refused -> unreadable(file, refused));
  }

  @Override
  public List<String> list() throws IOException {
    return paths().stream()
        .filter(path -> !isUnfinished(path) && !Files.notExists(path))
        .map(path -> String.valueOf(path.getFileName()))
        .sorted()
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void deleteAll() throws IOException {
    if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      for (Path path : paths()) {
        new DirectoryStorage(path).deleteAll();
      }
    }
    Files.deleteIfExists(directory);
  }

  @Override
  public void link(Storage from, String name) throws IOException {
    createDurably(directory.toAbsolutePath());
    if (from instanceof DirectoryStorage source
        && tryLink(directory.resolve(name), source.directory.resolve(name))) {
      sync(directory);
    } else {
      Upload.copy(from, name, this);
    }
  }

  @Override
  public void sweep() throws IOException {
    Instant limit = Instant.now().minus(Upload.ABANDONED);
    for (Path path : paths()) {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(path)) {
        new DirectoryStorage(path).sweep();
      } else if (isUnfinished(path)
          && attributes(path)
              .filter(is -> is.lastModifiedTime().toInstant().isBefore(limit))
              .isPresent()) {
        Files.deleteIfExists(path);
      }
    }
  }

  @Override
  public void prepare() {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (Files.exists(directory)) {
      throw CopyFailure.badInput("%s: is not a directory", this);
    }
    try {
      Files.createDirectories(directory);
    } catch (IOException refused) {
      throw CopyFailure.badInput("%s: cannot be created; choose a writable parent directory", this);
    }
    restrict();
  }

  /** Takes the rights of other users away. */
  public void restrict() {
    try {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException unsupported) {
      // A volume such as FAT or SMB sets the rights when it is mounted, and still holds a backup.
    }
  }

  @Override
  public Optional<Closeable> tryLock() throws IOException {
    FileChannel file =
        FileChannel.open(
            directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (tryLock(file)) {
      return Optional.of(file);
    }
    file.close();
    return Optional.empty();
  }

  private boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    } catch (IOException refused) {
      file.close();
      throw unreadable(directory.resolve(LOCK), refused);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to));
    sync(directory);
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private List<Path> paths() throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.toList();
    } catch (NoSuchFileException absent) {
      return List.of();
    } catch (NotDirectoryException file) {
      throw new FileSystemException(toString(), null, "is not a directory");
    } catch (UncheckedIOException midway) {
      throw unreadable(directory, Objects.requireNonNull(midway.getCause()));
    }
  }

  private static void sync(Path directory) throws IOException {
    try {
      FileDisk.sync(directory);
    } catch (FileSystemException named) {
      throw named;
    } catch (IOException refused) {
      throw unwritable(directory, refused);
    }
  }

  /** The failure of a call on an open file does not name the file. */
  private static IOException unreadable(Path file, IOException failure) {
    return failure instanceof FileSystemException
        ? failure
        : new FileSystemException(file.toString(), null, Reasons.of(failure));
  }

  private static StoreFailure unwritable(Path file, IOException failure) {
    return StoreFailure.passing(file + ": " + Reasons.of(failure));
  }

  private static boolean isUnfinished(Path path) {
    return String.valueOf(path.getFileName()).startsWith(UNFINISHED);
  }

  /** Empty if another process has deleted the file meanwhile. */
  private static Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  /** False if the volume has no hard links, or the two paths are on different volumes. */
  private static boolean tryLink(Path link, Path existing) throws IOException {
    try {
      Files.createLink(link, existing);
      return true;
    } catch (FileAlreadyExistsException | NoSuchFileException wrongName) {
      throw wrongName;
    } catch (FileSystemException | UnsupportedOperationException impossible) {
      return false;
    }
  }

  private static void createDurably(Path absolute) throws IOException {
    Path parent = absolute.getParent();
    if (parent != null && !Files.isDirectory(absolute)) {
      createDurably(parent);
      try {
        Files.createDirectory(absolute, rights("rwx------"));
      } catch (FileAlreadyExistsException taken) {
        if (!Files.isDirectory(absolute)) {
          throw new FileSystemException(absolute.toString(), null, "is not a directory");
        }
      }
      sync(parent);
    }
  }

  private static FileAttribute<?> rights(String text) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
  }

  /** Writes under a hidden name, and gives the file its own when it is on disk. */
  private final class FileUpload extends Upload {
    private final Path named;
    private final Path hidden = directory.resolve(UNFINISHED + UUID.randomUUID());
    private final FileChannel channel;
    private final OutputStream out;

    FileUpload(Path named) throws IOException {
      this.named = named;
      channel =
          FileChannel.open(
              hidden,
              EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              rights("rw-------"));
      out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        out.write(bytes, offset, length);
      } catch (IOException refused) {
        throw unwritable(named, refused);
      }
    }

    @Override
    public void finish() throws IOException {
      try {
        out.flush();
        channel.force(true);
      } catch (IOException refused) {
        throw unwritable(named, refused);
      }
      // A link fails atomically if the name is taken. A move only looks first.
      if (!tryLink(named, hidden)) {
        Files.move(hidden, named);
      }
      close();
      sync(directory);
    }

    @Override
    public void close() throws IOException {
      try {
        channel.close();
      } catch (IOException refused) {
        throw unwritable(named, refused);
      } finally {
        Files.deleteIfExists(hidden);
      }
    }
  }
}
