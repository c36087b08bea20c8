package io.flotilla.base.runtime;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A file that is read and replaced as a whole. After a power loss it holds either its old bytes or
 * its new ones. Used on a file loop.
 */
public final class WholeFile {
  private final Disk disk;
  private final String directory;
  private final String path;
  private final String draft;

  /**
   * The file {@code name} in {@code directory}, which must exist before the first write.
   *
   * @param draftSuffix ends the name of the new bytes until they are durable
   */
  public WholeFile(Disk disk, String directory, String name, String draftSuffix) {
    this.disk = disk;
    this.directory = directory;
    this.path = directory.isEmpty() ? name : directory + "/" + name;
    this.draft = path + draftSuffix;
  }

  /** The path of the file; empty if it does not exist. */
  public Optional<String> find() throws DiskException {
    return disk.exists(path) ? Optional.of(path) : Optional.empty();
  }

  /** At most the first {@code bytesMax} bytes; empty if the file does not exist. */
  public Optional<ByteBuffer> read(int bytesMax) throws DiskException {
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(path)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(bytesMax, file.size()));
      file.read(0, bytes);
      return Optional.of(bytes.flip());
    }
  }

  /** Durably replaces the content. */
  public void write(ByteBuffer bytes) throws DiskException {
    disk.delete(draft);
    try (DiskFile file = disk.create(draft)) {
      file.write(0, bytes);
      // SAFETY contents-before-name: a renamed file has its contents
      file.datasync();
    }
    disk.rename(draft, path);
    // SAFETY name-before-compaction: a caller may drop its log, so the rename must be durable
    disk.dirSync(directory);
  }

  /** Durably deletes the file. */
  public void delete() throws DiskException {
    disk.delete(path);
    disk.dirSync(directory);
  }
}
