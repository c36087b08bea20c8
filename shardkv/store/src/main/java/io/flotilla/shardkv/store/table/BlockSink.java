package io.flotilla.shardkv.store.table;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;

/** Gathers records in the order of their keys into {@link Block blocks}. On the file loop. */
final class BlockSink {
  private static final byte[] UNBOUNDED = {};

  /** A lookup copies, checks and unpacks a whole block, so blocks are as small as they can be. */
  private static final int SMALL_BYTES = Block.BYTES / 4;

  /** Compression finds most of what rows have in common among this many. */
  private static final int ROWS_ENOUGH = 16;

  /** While blocks do not compress, only one of so many is tried. */
  private static final int TRIED_OF = 8;

  private final BiConsumer<byte[], ByteBuffer> map;
  private final TableFormat format;
  private final ByteBuffer block = ByteBuffer.allocate(Block.BYTES_MAX);
  private final byte[] packed = Compression.bufferFor(Block.BYTES_MAX);

  /** Has room for a whole block and for the key at which it ends. */
  private final ByteBuffer value = ByteBuffer.allocate(2 * Block.BYTES_MAX);

  private int rows;
  private int blocks;
  private boolean isCompressing = true;
  private byte[] start = UNBOUNDED;

  /** Where the block's last key lies. */
  private int lastAt;

  private int lastBytes;

  /** {@code map} must not keep a value, because the next block reuses its bytes. */
  BlockSink(BiConsumer<byte[], ByteBuffer> map, TableFormat format) {
    this.map = map;
    this.format = format;
  }

  /** The key is the first {@code keyBytes} of the array. */
  void put(byte[] key, int keyBytes, ByteBuffer record) {
    boolean wantsMore = isCompressing && rows < ROWS_ENOUGH;
    if (block.position() >= (wantsMore ? Block.BYTES : SMALL_BYTES)) {
      // The shortest key that is above the last one keeps the index small.
      int shared = Arrays.mismatch(block.array(), lastAt, lastAt + lastBytes, key, 0, keyBytes);
      end(Arrays.copyOf(key, shared + 1));
    }
    lastAt = Block.append(block, key, keyBytes, record);
    lastBytes = keyBytes;
    rows++;
  }

  /** Writes the last block. */
  void finish() {
    end(UNBOUNDED);
  }

  private void end(byte[] next) {
    boolean isTried = isCompressing || ++blocks % TRIED_OF == 0;
    TableFormat tried = isTried ? format : TableFormat.BLOCKS;
    Block.encode(
        start, next, Compression.pack(block.array(), block.position(), tried, packed), value);
    isCompressing = value.remaining() < block.position();
    map.accept(start, value);
    rows = 0;
    block.clear();
    start = next;
  }
}
