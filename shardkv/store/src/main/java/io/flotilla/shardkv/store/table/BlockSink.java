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

  private final BiConsumer<byte[], byte[]> map;
  private final TableFormat format;
  private final ByteBuffer block = ByteBuffer.allocate(Block.BYTES_MAX);
  private final byte[] packed = Compression.bufferFor(Block.BYTES_MAX);
  private int rows;
  private int blocks;
  private boolean isCompressing = true;
  private byte[] start = UNBOUNDED;
  private byte[] last = UNBOUNDED;

  BlockSink(BiConsumer<byte[], byte[]> map, TableFormat format) {
    this.map = map;
    this.format = format;
  }

  void put(byte[] key, ByteBuffer record) {
    boolean wantsMore = isCompressing && rows < ROWS_ENOUGH;
    if (block.position() >= (wantsMore ? Block.BYTES : SMALL_BYTES)) {
      // The shortest key that is above the last one keeps the index small.
      end(Arrays.copyOf(key, Arrays.mismatch(last, key) + 1));
    }
    Block.append(block, key, record);
    rows++;
    last = key;
  }

  /** Writes the last block. */
  void finish() {
    end(UNBOUNDED);
  }

  private void end(byte[] next) {
    boolean isTried = isCompressing || ++blocks % TRIED_OF == 0;
    TableFormat tried = isTried ? format : TableFormat.BLOCKS;
    byte[] value =
        Block.encode(start, next, Compression.pack(block.array(), block.position(), tried, packed));
    map.accept(start, value);
    isCompressing = value.length < block.position();
    rows = 0;
    block.clear();
    start = next;
  }
}
