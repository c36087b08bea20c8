package io.flotilla.shardkv.store.table;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;

/** Gathers records in the order of their keys into {@link Block blocks}. On the file loop. */
final class BlockSink {
  private static final byte[] UNBOUNDED = {};

  private final BiConsumer<byte[], byte[]> map;
  private final TableFormat format;
  private final ByteBuffer block = ByteBuffer.allocate(Block.BYTES_MAX);
  private int blockBytes = Block.BYTES;
  private byte[] start = UNBOUNDED;
  private byte[] last = UNBOUNDED;

  BlockSink(BiConsumer<byte[], byte[]> map, TableFormat format) {
    this.map = map;
    this.format = format;
  }

  void put(byte[] key, byte[] record) {
    if (block.position() >= blockBytes) {
      // The shortest key that is above the last one keeps the index small.
      end(Arrays.copyOf(key, Arrays.mismatch(last, key) + 1));
    }
    Block.append(block, key, record);
    last = key;
  }

  /** Writes the last block. */
  void finish() {
    end(UNBOUNDED);
  }

  private void end(byte[] next) {
    byte[] value = Block.encode(start, next, block, format);
    map.accept(start, value);
    // Only compression needs large blocks. Small ones leave less of each page unused.
    blockBytes = value.length < block.position() ? Block.BYTES : Block.BYTES / 4;
    block.clear();
    start = next;
  }
}
