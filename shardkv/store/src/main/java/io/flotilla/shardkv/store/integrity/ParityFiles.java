package io.flotilla.shardkv.store.integrity;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.shardkv.store.checkpoint.CheckpointDirectory;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileCheck;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.Parity;
import io.flotilla.shardkv.store.table.TableEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps a {@link Parity} beside each file of a store, so that a damaged page costs no copy of the
 * group. No peer could send that page: its files differ, and so does the log position of its rows.
 * The manifest does not list the parities, and any of them may be missing. On the file loop.
 *
 * <p>A parity is made from the finished file, because its columns depend on the length, and because
 * this pass is also the first check of the whole file. Making it while the table is written would
 * save a few percent of a merge, and leave that check to the {@link Scrubber}, up to days later.
 */
public final class ParityFiles {
  private static final String PREFIX = "parity-";

  /** New files are still in the page cache by then, and the short-lived ones are gone. */
  private static final long PAUSE_NANOS = 2_000_000_000L;

  /** Files below this part of a full table are too small a target to be worth a second file. */
  private static final int SMALL_SHARE = 64;

  private static final int TURN_BYTES = 512 << 10;

  private final StoreSeams seams;
  private final CheckpointDirectory directory;
  private final Consumer<StoreDamage> onDamage;
  private final ArrayDeque<FileEntry> left = new ArrayDeque<>();
  private boolean isRunning;
  private boolean isOutdated;

  /** {@code onDamage} runs on the group's loop. */
  public ParityFiles(
      StoreSeams seams, CheckpointDirectory directory, Consumer<StoreDamage> onDamage) {
    this.seams = seams;
    this.directory = directory;
    this.onDamage = onDamage;
  }

  /**
   * Restores the damaged pages of a file of the closed store in {@code directory}. Blocks.
   *
   * @return whether the file is now what the manifest says
   * @throws DiskException if another try may succeed
   */
  static boolean mend(Disk disk, String directory, FileEntry file) throws DiskException {
    String path = directory + "/" + file.name();
    Optional<Parity> parity = read(disk, directory, file);
    if (parity.isEmpty() || !disk.exists(path)) {
      return false;
    }
    SortedMap<Long, ByteBuffer> pages = parity.get().restore(disk, path);
    if (pages.isEmpty() || !write(disk, path, pages)) {
      return false;
    }
    // SAFETY mended-files-are-verified: the parity may be that of other contents
    return FileCheck.isIntact(disk, directory, file);
  }

  private static Optional<Parity> read(Disk disk, String directory, FileEntry file)
      throws DiskException {
    try {
      return new SealedFile(disk, directory, nameOf(file))
          .read()
          .flatMap(bytes -> Parity.of(file.bytes(), bytes));
    } catch (DiskException.Unreadable damagedToo) {
      return Optional.empty();
    }
  }

  /** Returns false if the disk does not take the pages, as a bad sector may not. */
  private static boolean write(Disk disk, String path, SortedMap<Long, ByteBuffer> pages)
      throws DiskException {
    try (DiskFile file = disk.open(path)) {
      try {
        for (Map.Entry<Long, ByteBuffer> page : pages.entrySet()) {
          file.write(page.getKey(), page.getValue());
        }
        file.datasync();
        return true;
      } catch (DiskException.Broken refused) {
        return false;
      }
    }
  }

  private static String nameOf(FileEntry file) {
    return PREFIX + file.name() + "-" + Integer.toHexString(file.crc());
  }

  /** The store has other files now. */
  public void update() {
    updateAfter(PAUSE_NANOS);
  }

  /** Begins a pass after so long, unless one is under way or planned. */
  public void updateAfter(long pauseNanos) {
    isOutdated = true;
    if (!isRunning) {
      isRunning = true;
      seams.fileLoop().schedule(pauseNanos, this::beginPass);
    }
  }

  private void beginPass() {
    if (directory.isClosed()) {
      return;
    }
    isOutdated = false;
    TreeMap<String, FileEntry> wanted = new TreeMap<>();
    // A damaged index of a table without blocks may already have hidden a row from a command.
    directory.current().manifest().tables().stream()
        .filter(TableEntry::hasBlocks)
        .flatMap(table -> table.files().stream())
        .filter(file -> file.bytes() >= seams.sizes().fileBytes() / SMALL_SHARE)
        .forEach(file -> wanted.put(nameOf(file), file));
    try {
      for (String name : seams.disk().list(directory.path())) {
        if (name.startsWith(PREFIX) && wanted.remove(name) == null) {
          seams.disk().delete(directory.path() + "/" + name);
        }
      }
      left.addAll(wanted.values());
    } catch (DiskException failure) {
      // The pass after the next checkpoint tries again.
    }
    nextFile();
  }

  private void nextFile() {
    if (!left.isEmpty()) {
      FileEntry file = left.remove();
      FileCheck check = new FileCheck(directory.path(), file);
      ByteBuffer piece = ByteBuffer.allocate((int) Math.min(TURN_BYTES, file.bytes()));
      seams.fileLoop().execute(() -> turn(file, check, new Parity(file.bytes()), piece));
      return;
    }
    isRunning = false;
    if (isOutdated) {
      update();
    }
  }

  private void turn(FileEntry file, FileCheck check, Parity parity, ByteBuffer piece) {
    if (directory.isClosed()) {
      return;
    }
    try {
      if (directory.keeps(file) && !addPiece(file, check, parity, piece)) {
        seams.fileLoop().execute(() -> turn(file, check, parity, piece));
        return;
      }
    } catch (DiskException failure) {
      // The pass after the next checkpoint tries again.
    } catch (StoreDamage damage) {
      seams.loop().execute(() -> onDamage.accept(damage));
    }
    nextFile();
  }

  /** Returns true when it has written the parity. */
  private boolean addPiece(FileEntry file, FileCheck check, Parity parity, ByteBuffer piece)
      throws DiskException, StoreDamage {
    int length = (int) Math.min(TURN_BYTES, file.bytes() - check.position());
    try (DiskFile open = seams.disk().open(directory.path() + "/" + file.name())) {
      if (open.read(check.position(), piece.clear().limit(length)) < length) {
        throw new StoreDamage(directory.path() + "/" + file.name(), "ends early");
      }
    }
    parity.add(piece.flip());
    check.take(piece);
    if (check.isDone()) {
      directory.checkFreeSpace(parity.toBytes().length);
      new SealedFile(seams.disk(), directory.path(), nameOf(file)).write(parity.toBytes());
    }
    return check.isDone();
  }
}
