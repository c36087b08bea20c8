package io.flotilla.shardkv.store.checkpoint;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Crc;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.checkpoint.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableEntry;
import io.flotilla.shardkv.store.table.TableEntry.Share;
import io.flotilla.shardkv.store.table.TableFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Manifests as bytes, big-endian; see docs/formats/checkpoint.md. Stateless. */
public final class ManifestCodec {
  /** Magic, version, length of the body, CRC32C of version, length and body. */
  public static final int HEAD_BYTES = 8 + 4 + 4 + 4;

  /** Its tables have no blocks. It is only read. */
  static final int PLAIN_VERSION = 3;

  /** Tables may have blocks, a start, and several values files. */
  static final int VERSION = 4;

  private static final long MAGIC = 0x464c_4f54_434b_5054L;
  private static final int BODY_BYTES_MAX = Manifest.META_BYTES_MAX + (32 << 20);
  public static final int LAYERS_MAX = 1 << 4;
  private static final int TABLES_MAX = 1 << 16;
  private static final int NAMESPACES_MAX = 1 << 18;

  private ManifestCodec() {}

  public static ByteString encode(Manifest manifest) {
    ByteString body = body(manifest);
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    head.putLong(MAGIC).putInt(VERSION).putInt(body.size());
    return ByteString.copyFrom(head.putInt(crc(VERSION, body)).flip()).concat(body);
  }

  /**
   * The total length of a manifest, from its first {@link #HEAD_BYTES}; empty if they are invalid.
   */
  public static OptionalInt lengthOf(ByteString head) {
    ByteBuffer in = head.asReadOnlyByteBuffer();
    if (in.getLong() != MAGIC || !reads(in.getInt())) {
      return OptionalInt.empty();
    }
    int length = in.getInt();
    return length > 0 && length <= BODY_BYTES_MAX
        ? OptionalInt.of(HEAD_BYTES + length)
        : OptionalInt.empty();
  }

  /**
   * The format version of a complete manifest; all versions share the header layout. Empty if the
   * bytes are corrupt.
   */
  static OptionalInt versionOf(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return OptionalInt.empty();
    }
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    long magic = in.getLong();
    int version = in.getInt();
    ByteString body = bytes.substring(HEAD_BYTES);
    boolean isWhole = magic == MAGIC && in.getInt() == body.size();
    return isWhole && in.getInt() == crc(version, body)
        ? OptionalInt.of(version)
        : OptionalInt.empty();
  }

  /** Decodes a manifest; empty if it is corrupt or of another version. */
  public static Optional<Manifest> decode(ByteString bytes) {
    int version = versionOf(bytes).orElse(0);
    if (!reads(version)) {
      return Optional.empty();
    }
    try (DataInputStream in = new DataInputStream(bytes.substring(HEAD_BYTES).newInput())) {
      return Optional.of(readBody(in, version));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  static boolean reads(int version) {
    return version == PLAIN_VERSION || version == VERSION;
  }

  private static ByteString body(Manifest manifest) {
    ByteString.Output bytes = ByteString.newOutput();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      HeaderCodec.write(out, manifest.header());
      HeaderCodec.writeBytes(out, manifest.meta());
      out.writeInt(manifest.layers().size());
      for (LayerEntry layer : manifest.layers()) {
        writeLayer(out, layer);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    return bytes.toByteString();
  }

  private static Manifest readBody(DataInputStream in, int version) throws IOException {
    SnapshotHeader header = HeaderCodec.read(in);
    ByteString meta = HeaderCodec.readBytes(in, Manifest.META_BYTES_MAX);
    List<LayerEntry> layers = new ArrayList<>();
    for (int left = bounded(in.readInt(), LAYERS_MAX); left > 0; left--) {
      layers.add(readLayer(in, version));
    }
    if (in.read() >= 0) {
      throw new IOException("bytes behind the end");
    }
    return new Manifest(header, meta, layers);
  }

  private static void writeLayer(DataOutputStream out, LayerEntry layer) throws IOException {
    out.writeInt(layer.tables().size());
    for (TableEntry table : layer.tables()) {
      writeTable(out, table);
    }
    out.writeInt(layer.namespaces().size());
    for (NamespaceEntry entry : layer.namespaces()) {
      out.writeInt(entry.namespace().shard());
      out.writeLong(entry.namespace().epoch());
      out.writeBoolean(entry.hidesBelow());
      out.writeLong(entry.rows());
      out.writeLong(entry.removed());
      out.writeLong(entry.bytes());
    }
  }

  private static LayerEntry readLayer(DataInputStream in, int version) throws IOException {
    List<TableEntry> tables = new ArrayList<>();
    for (int left = bounded(in.readInt(), TABLES_MAX); left > 0; left--) {
      tables.add(readTable(in, version));
    }
    List<NamespaceEntry> namespaces = new ArrayList<>();
    for (int left = bounded(in.readInt(), NAMESPACES_MAX); left > 0; left--) {
      Namespace namespace = new Namespace(bounded(in.readInt(), Integer.MAX_VALUE), in.readLong());
      namespaces.add(
          new NamespaceEntry(
              namespace, in.readBoolean(), in.readLong(), in.readLong(), in.readLong()));
    }
    return new LayerEntry(tables, namespaces);
  }

  private static void writeTable(DataOutputStream out, TableEntry table) throws IOException {
    out.writeLong(table.file().number());
    out.writeLong(table.file().bytes());
    out.writeInt(table.filterBytes());
    out.writeInt(table.file().crc());

    out.writeLong(table.keys());
    out.writeBoolean(table.hasBlocks());
    HeaderCodec.writeBytes(out, table.start());
    out.writeInt(table.values().size());
    for (Share share : table.values()) {
      out.writeLong(share.file().number());
      out.writeInt(Math.toIntExact(share.file().bytes()));
      out.writeInt(share.file().crc());
      out.writeInt(Math.toIntExact(share.usedBytes()));
    }
  }

  private static TableEntry readTable(DataInputStream in, int version) throws IOException {
    long number = in.readLong();
    long bytes = in.readLong();
    int filterBytes = in.readInt();
    FileEntry file = new FileEntry(true, number, bytes, in.readInt());
    if (version == PLAIN_VERSION) {
      FileEntry own = new FileEntry(false, number, in.readLong(), in.readInt());
      List<Share> values = own.bytes() > 0 ? List.of(new Share(own, own.bytes())) : List.of();
      return new TableEntry(file, filterBytes, in.readLong(), false, ByteString.EMPTY, values);
    }
    long keys = in.readLong();
    boolean hasBlocks = in.readBoolean();
    ByteString start = HeaderCodec.readBytes(in, TableFile.PAGE_BYTES);
    List<Share> values = new ArrayList<>();
    for (int left = bounded(in.readInt(), BODY_BYTES_MAX); left > 0; left--) {
      FileEntry shared = new FileEntry(false, in.readLong(), in.readInt(), in.readInt());
      values.add(new Share(shared, in.readInt()));
    }
    return new TableEntry(file, filterBytes, keys, hasBlocks, start, values);
  }

  private static int bounded(int value, int max) throws IOException {
    if (value < 0 || value > max) {
      throw new IOException("count " + value);
    }
    return value;
  }

  private static int crc(int version, ByteString body) {
    ByteBuffer head = ByteBuffer.allocate(8).putInt(version).putInt(body.size()).flip();
    return Crc.of(ByteString.copyFrom(head).concat(body));
  }
}
