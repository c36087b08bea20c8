package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * The manifest's entry for a table.
 *
 * @param filterBytes length of the key filter at the end of its file
 * @param keys the number of keys
 * @param hasBlocks whether its rows are in blocks
 * @param start no lower key belongs to the table; empty if the file must be asked
 * @param values the files of its large values, which its records name by their index here. A table
 *     without blocks has at most one, and shares it with no other table.
 */
public record TableEntry(
    FileEntry file,
    int filterBytes,
    long keys,
    boolean hasBlocks,
    ByteString start,
    List<Share> values) {
  /** A values file, and how many of its bytes the table refers to. */
  public record Share(FileEntry file, long usedBytes) {}

  public TableEntry {
    values = List.copyOf(values);
  }

  /** Its own file, and then its values files. */
  public List<FileEntry> files() {
    return Stream.concat(Stream.of(file), values.stream().map(Share::file)).toList();
  }

  /** The same contents under other names. */
  public TableEntry renumbered(LongUnaryOperator numbers) {
    return new TableEntry(
        file.renumbered(numbers),
        filterBytes,
        keys,
        hasBlocks,
        start,
        values.stream()
            .map(share -> new Share(share.file.renumbered(numbers), share.usedBytes))
            .toList());
  }

  TableEntry startingAt(ByteString key) {
    return new TableEntry(file, filterBytes, keys, hasBlocks, key, values);
  }
}
