package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Opens the tables of a condemned checkpoint as far as they can be read, for a salvage. It reads
 * all their files. On a file loop.
 */
public final class DamagedTables {
  private final Disk disk;
  private final String directory;

  /** It takes no memory from the filters of the replicas that serve. */
  private final TableCache cache = new TableCache(0, 0);

  private final Map<FileEntry, Remains> files = new LinkedHashMap<>();
  private Optional<String> missingFile = Optional.empty();

  /**
   * What is left of a table.
   *
   * @param gaps the end of each range of table keys that cannot be read, by its start
   */
  public record Table(TableFile file, NavigableMap<byte[], byte[]> gaps) {}

  /** A file, which is empty if it cannot be mapped. */
  private record Remains(MappedFile mapped, boolean isIntact) {}

  public DamagedTables(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Opens a table whose keys are below {@code end}. */
  public Table open(TableEntry entry, byte[] end) throws DiskException, StoreDamage {
    Remains table = remainsOf(entry.file());
    List<MappedFile> values = new ArrayList<>();
    boolean hasAllValues = true;
    for (TableEntry.Share share : entry.values()) {
      values.add(remainsOf(share.file()).mapped);
      hasAllValues &= remainsOf(share.file()).isIntact;
    }
    NavigableMap<byte[], byte[]> gaps = new TreeMap<>(Arrays::compareUnsigned);
    byte[] start = entry.start().toByteArray();
    Optional<Records> records = Optional.empty();
    if (entry.hasBlocks() && table.mapped.length() == entry.file().bytes()) {
      BlockRecords blocks = new BlockRecords(table.mapped, entry, cache);
      records = Optional.of(blocks);
      if (!table.isIntact) {
        addGaps(blocks.intactBlocks(), start, end, gaps);
      }
    } else if (table.isIntact) {
      PairRecords pairs = new PairRecords(table.mapped, entry);
      records = Optional.of(pairs);
      start = start.length > 0 ? start : pairs.firstKey();
    } else {
      gaps.put(start, end);
      // A table of the old layout may not know its start. No lookup must then end in it.
      start = start.length > 0 ? start : end;
    }
    TableFile file =
        new TableFile(
            entry,
            table.mapped,
            values,
            new IntactRecords(records, gaps, ByteString.copyFrom(end)),
            start);
    if (!hasAllValues) {
      gaps.putAll(damagedValues(file));
    }
    return new Table(file, gaps);
  }

  /** The first file of the opened tables that does not exist. */
  public Optional<String> missingFile() {
    return missingFile;
  }

  private static void addGaps(
      NavigableMap<byte[], byte[]> intact, byte[] start, byte[] end, Map<byte[], byte[]> gaps) {
    byte[] at = start;
    for (Map.Entry<byte[], byte[]> block : intact.headMap(end).entrySet()) {
      if (Arrays.compareUnsigned(at, block.getKey()) < 0) {
        gaps.put(at, block.getKey());
      }
      if (Arrays.compareUnsigned(at, block.getValue()) < 0) {
        at = block.getValue();
      }
    }
    if (Arrays.compareUnsigned(at, end) < 0) {
      gaps.put(at, end);
    }
  }

  /** A gap of one key for each large value that cannot be read. */
  private static Map<byte[], byte[]> damagedValues(TableFile table) throws StoreDamage {
    Map<byte[], byte[]> gaps = new TreeMap<>(Arrays::compareUnsigned);
    TableFile.Cursor cursor = table.walkAll();
    for (var found = cursor.next(); found.isPresent(); found = cursor.next()) {
      byte[] key = found.get().key;
      try {
        Optional<StoredRow> row = found.get().row();
        if (row.isPresent()) {
          row.get().whole();
        }
      } catch (StoreDamage damaged) {
        gaps.put(key, Arrays.copyOf(key, key.length + 1));
      }
    }
    return gaps;
  }

  private Remains remainsOf(FileEntry file) throws DiskException {
    Remains known = files.get(file);
    if (known == null) {
      known =
          new Remains(
              map(directory + "/" + file.name()), FileCheck.isIntact(disk, directory, file));
      files.put(file, known);
    }
    return known;
  }

  private MappedFile map(String path) throws DiskException {
    ByteBuffer nothing = ByteBuffer.allocate(0);
    if (!disk.exists(path)) {
      missingFile = missingFile.or(() -> Optional.of(path));
      return new MappedFile(path, nothing);
    }
    try {
      return new MappedFile(path, BadSectors.read(disk, path, DiskFile::map));
    } catch (StoreDamage unreadable) {
      return new MappedFile(path, nothing);
    }
  }
}
