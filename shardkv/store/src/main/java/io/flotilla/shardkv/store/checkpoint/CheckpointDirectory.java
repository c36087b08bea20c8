package io.flotilla.shardkv.store.checkpoint;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.resources.MappedFiles;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.AppendFile;
import io.flotilla.shardkv.store.table.FileCheck;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableCache;
import io.flotilla.shardkv.store.table.TableEntry;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableFormat;
import io.flotilla.shardkv.store.table.TableWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The files of one store. The manifest is the only commit point: files that it does not list are
 * {@link OrphanFiles}. On the file loop, except for {@link #diskBytes}.
 */
public final class CheckpointDirectory {

  private static final String MANIFEST_DRAFT = "MANIFEST.tmp";

  private final Disk disk;
  private final MappedFiles mapped;
  private final TableCache cache;
  private final String path;
  private final ManifestFile manifestFile;
  private final OrphanFiles orphans;
  private final AtomicLong diskBytes = new AtomicLong();
  private final TreeMap<String, Integer> uses = new TreeMap<>();

  /** The tables that were opened or written, and whose files are not discarded. */
  private final TreeMap<Long, TableFile> opened = new TreeMap<>();

  private final List<Long> doubtful = new ArrayList<>();
  private Checkpoint current = Checkpoint.NONE;
  private long lastNumber;
  private long restores;
  private boolean isLost;
  private boolean isClosed;

  public CheckpointDirectory(StoreSeams seams, String path) {
    this.disk = seams.disk();
    this.mapped = seams.mapped();
    this.cache = seams.cache();
    this.path = path;
    this.manifestFile = ManifestFile.inForce(disk, path);
    this.orphans = new OrphanFiles(seams, path);
  }

  /**
   * Makes the directory if it is missing, and reads its newest checkpoint, which is retained.
   *
   * @param spared files that stay although the manifest may not list them
   * @param isLost whether the store lacks rows until it has {@link #regained} them
   * @param compacted the index that the checkpoint must reach to hold all rows with its log
   */
  public Checkpoint open(Collection<FileEntry> spared, boolean isLost, long compacted)
      throws DiskException, StoreDamage {
    disk.createDirectories(path);
    // These names may exist only in the page cache: a killed process may have renamed the manifest,
    // or created the directory, without syncing.
    for (int end = path.length(); end > 0; end = path.lastIndexOf('/', end - 1)) {
      disk.dirSync(path.substring(0, end));
    }
    disk.dirSync("");
    Manifest manifest = manifestFile.read();
    findOrphans(manifest, spared);
    current = openTables(manifest, table -> !table.hasBlocks());
    retain(current);
    // An old manifest that somebody has put back does not list the newest files.
    this.isLost = isLost || manifest.header().position().index() < compacted;
    // SAFETY condemned-files-stay: they may be the last copy until their replacement is complete
    if (!this.isLost && manifestFile.exists()) {
      orphans.delete();
    }
    return current;
  }

  /** The store has all its rows again, so it needs no condemned checkpoint. */
  public void regained() throws DiskException {
    if (!isClosed) {
      isLost = false;
      orphans.delete();
    }
  }

  /** Opens the tables that a manifest names, and reads those that {@code needsCheck} selects. */
  public Checkpoint openTables(Manifest manifest, Predicate<TableEntry> needsCheck)
      throws DiskException, StoreDamage {
    TableFile.Opener opener = new TableFile.Opener(disk, path, cache);
    Set<FileEntry> verified = new LinkedHashSet<>();
    List<Layer> layers = new ArrayList<>();
    for (LayerEntry layer : manifest.layers()) {
      List<TableFile> tables = new ArrayList<>();
      for (TableEntry entry : layer.tables()) {
        for (FileEntry file : entry.files()) {
          if (needsCheck.test(entry) && verified.add(file)) {
            FileCheck.verify(disk, path, file);
          }
        }
        tables.add(register(opener.open(entry)));
      }
      layers.add(new Layer(layer, tables));
    }
    return new Checkpoint(manifest.header(), manifest.meta(), layers);
  }

  /** The newest checkpoint known to be committed. */
  public Checkpoint current() {
    return current;
  }

  public String path() {
    return path;
  }

  /** An unused file number. */
  public long nextNumber() {
    return ++lastNumber;
  }

  /** The number of restores committed since the directory was opened. */
  public long restores() {
    return restores;
  }

  public void countRestore() {
    restores++;
  }

  public boolean isClosed() {
    return isClosed;
  }

  public void close() {
    isClosed = true;
    opened.values().forEach(TableFile::dropFilter);
  }

  /** Bytes of the files of all retained checkpoints. Any loop. */
  public long diskBytes() {
    return diskBytes.get();
  }

  public TableWriter createTable(long number, TableFormat format) throws DiskException {
    return new TableWriter(disk, path, number, format, cache);
  }

  /** Finishes a new table. Its filter is loaded now, while that needs no read from the disk. */
  public TableFile finishTable(TableWriter writer, boolean isOldest)
      throws DiskException, StoreDamage {
    TableFile table = register(writer.finish());
    table.loadFilter(isOldest);
    return table;
  }

  private TableFile register(TableFile table) {
    // A snapshot may have a table that is open already.
    forget(table.entry().file().number());
    opened.put(table.entry().file().number(), table);
    return table;
  }

  public AppendFile create(String name) throws DiskException {
    return AppendFile.create(disk, path + "/" + name);
  }

  /**
   * Writes a draft manifest, and makes it and all file names durable. Otherwise a power loss after
   * the rename could keep the new manifest and lose a file that it lists.
   */
  public void draft(Manifest manifest) throws DiskException {
    ByteString bytes = ManifestCodec.encode(manifest);
    disk.delete(path + "/" + MANIFEST_DRAFT);
    try (AppendFile file = create(MANIFEST_DRAFT)) {
      file.append(bytes.toByteArray(), 0, bytes.size());
      file.finish();
    } catch (DiskException.Full full) {
      disk.delete(path + "/" + MANIFEST_DRAFT);
      throw full;
    }
    // SAFETY names-before-manifest: a manifest lists only durable files
    disk.dirSync(path);
  }

  /**
   * Commits the drafted manifest of {@code next}, whose new tables have the given numbers, and
   * retains {@code next}. After a failure either manifest may be current, so the files of both must
   * stay until {@link #settle}.
   */
  public void commitDraft(Checkpoint next, List<Long> numbers) throws DiskException {
    doubtful.addAll(numbers);
    disk.rename(path + "/" + MANIFEST_DRAFT, manifestFile.path());
    // SAFETY manifest-before-compaction: the log is compacted only after the manifest is durable
    disk.dirSync(path);
    doubtful.removeAll(numbers);
    current = next;
    retain(next);
    discardDoubtful(next.manifest());
    next.files().forEach(file -> orphans.adopted(file.name()));
    if (!isLost) {
      tryToDeleteOrphans();
    }
  }

  private void tryToDeleteOrphans() {
    try {
      orphans.delete();
    } catch (DiskException failure) {
      // The next checkpoint tries again.
    }
  }

  /**
   * After a failed commit, reads the current manifest and deletes the new tables that it does not
   * list. Repeated failures must not fill the disk.
   */
  public void settle() throws DiskException, StoreDamage {
    if (!doubtful.isEmpty()) {
      disk.dirSync(path);
      discardDoubtful(manifestFile.read());
    }
  }

  private void discardDoubtful(Manifest inForce) {
    List<Long> named = inForce.files().stream().map(FileEntry::number).toList();
    doubtful.stream().filter(number -> !named.contains(number)).forEach(this::discard);
    doubtful.retainAll(named);
  }

  /**
   * Deletes a condemned checkpoint if that makes a snapshot fit. The snapshot comes from a leader,
   * so an intact copy is known elsewhere.
   */
  public void makeRoomForSnapshot(long bytes) throws DiskException {
    long lacking = bytes - disk.freeSpace();
    if (!isClosed && lacking > 0 && (!isLost || lacking <= orphans.unwantedBytes())) {
      orphans.delete();
    }
  }

  /** Refuses files that do not fit, because the log needs the remaining space. */
  public void checkFreeSpace(long bytes) throws DiskException {
    if (disk.freeSpace() < bytes) {
      throw new DiskException.Full("no space for a checkpoint of " + bytes + " bytes");
    }
  }

  public long freeBytes() throws DiskException {
    return disk.freeSpace();
  }

  /** Whether a retained checkpoint has the file. */
  public boolean keeps(FileEntry file) {
    return uses.containsKey(file.name());
  }

  /** Whether the file must stay as it is, because a checkpoint has or may have it. */
  public boolean isInUse(FileEntry file) {
    return isClosed || keeps(file) || doubtful.contains(file.number());
  }

  /** Whether the file may belong to a condemned checkpoint, and so cannot be deleted yet. */
  public boolean isSetAside(FileEntry file) {
    return isLost && orphans.keeps(file.name());
  }

  /**
   * Whether the file is deleted with the {@link OrphanFiles}, so that no checkpoint may take it.
   */
  public boolean isUnwanted(FileEntry file) {
    return orphans.isUnwanted(file.name());
  }

  /** Deletes a file that no checkpoint of this store has, as soon as it is not set aside. */
  public void deleteIfPresent(FileEntry file) throws DiskException {
    String name = file.name();
    if (isSetAside(file)) {
      orphans.add(name, /* isWanted= */ false);
    } else if (disk.exists(path + "/" + name)) {
      mapped.deleteOrphan(path, name);
    }
  }

  /** Keeps the files of a checkpoint until it is released. */
  public void retain(Checkpoint checkpoint) {
    for (FileEntry file : checkpoint.files()) {
      if (uses.merge(file.name(), 1, Integer::sum) == 1) {
        diskBytes.addAndGet(file.bytes());
      }
    }
  }

  /** Deletes a checkpoint's files, except those that another retained checkpoint shares. */
  public void release(Checkpoint checkpoint) {
    if (isClosed) {
      return; // Another store may own the directory by now, and has cleaned it up.
    }
    for (FileEntry file : checkpoint.files()) {
      int left = uses.merge(file.name(), -1, Integer::sum);
      // SAFETY shared-files-stay: a newer table may refer to the values of a replaced one
      if (left == 0) {
        uses.remove(file.name());
        diskBytes.addAndGet(-file.bytes());
        if (file.isTable()) {
          forget(file.number());
        }
        delete(file.name());
      }
    }
  }

  /** Deletes a table that no checkpoint has had, and the values file that was written with it. */
  public void discard(long number) {
    forget(number);
    delete(FileEntry.tableName(number));
    delete(FileEntry.valuesName(number));
  }

  private void forget(long table) {
    Optional.ofNullable(opened.remove(table)).ifPresent(TableFile::dropFilter);
  }

  private void delete(String name) {
    try {
      mapped.deleteUnread(path + "/" + name);
    } catch (DiskException failure) {
      // The next start removes the leftover.
    }
  }

  private void findOrphans(Manifest manifest, Collection<FileEntry> spared) throws DiskException {
    Set<String> listed = namesOf(manifest.files());
    Set<String> wanted = namesOf(spared);
    for (String name : disk.list(path)) {
      OptionalLong number = FileEntry.numberOf(name);
      lastNumber = Math.max(lastNumber, number.orElse(0));
      if (name.equals(MANIFEST_DRAFT)) {
        disk.delete(path + "/" + name);
      } else if (ManifestFile.isCondemned(name) || (number.isPresent() && !listed.contains(name))) {
        orphans.add(name, wanted.contains(name));
      }
    }
    spared.forEach(file -> lastNumber = Math.max(lastNumber, file.number()));
  }

  private static Set<String> namesOf(Collection<FileEntry> files) {
    return files.stream().map(FileEntry::name).collect(Collectors.toCollection(TreeSet::new));
  }
}
