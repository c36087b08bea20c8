package io.flotilla.shardkv.store.checkpoint;

import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The contents of a checkpoint.
 *
 * @param header its log position and membership
 * @param meta the state machine's opaque metadata, from the same instant as the rows
 * @param layers its layers, newest first
 */
public record Manifest(SnapshotHeader header, ByteString meta, List<LayerEntry> layers) {
  /** Longest metadata of a checkpoint. */
  public static final int META_BYTES_MAX = 64 << 20;

  /** The manifest of a store without a checkpoint. */
  public static final Manifest NONE =
      new Manifest(SnapshotHeader.NONE, ByteString.EMPTY, List.of());

  public Manifest {
    layers = List.copyOf(layers);
  }

  /** The tables of all layers, in the order of the layers. */
  public List<TableEntry> tables() {
    return layers.stream().flatMap(layer -> layer.tables().stream()).toList();
  }

  /** Each of its files once: every table, followed by the values files that it names first. */
  public List<FileEntry> files() {
    return tables().stream().flatMap(table -> table.files().stream()).distinct().toList();
  }

  /** Bytes of all files it names. */
  public long fileBytes() {
    return files().stream().mapToLong(FileEntry::bytes).sum();
  }

  /** The same contents under other numbers. */
  public Manifest renumbered(LongUnaryOperator local) {
    List<LayerEntry> others = new ArrayList<>();
    for (LayerEntry layer : layers) {
      List<TableEntry> tables =
          layer.tables().stream().map(each -> each.renumbered(local)).toList();
      others.add(new LayerEntry(tables, layer.namespaces()));
    }
    return new Manifest(header, meta, others);
  }
}
