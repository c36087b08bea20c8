package io.flotilla.shardkv.store.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializerObjectArray;

/**
 * Writes the values of a new table, in the form that {@link BytesSerializer} reads.
 *
 * <p>MapDB serializes each node into a new output of 128 bytes, lets that grow, and then copies it.
 * So this class lends the output one buffer for all nodes, through public fields of MapDB 3.1.0.
 * {@code LayerBytesTest} fails if another version keeps the buffer. On the file loop.
 */
final class ValueSerializer extends GroupSerializerObjectArray<ByteBuffer> {
  /** The output needs a power of two, and replaces the buffer if a node is larger. */
  private final byte[] lent = new byte[Block.BYTES_MAX];

  @Override
  public void serialize(DataOutput2 out, ByteBuffer value) throws IOException {
    if (out.pos == 0) {
      out.buf = lent;
      out.sizeMask = -lent.length;
    }
    out.packInt(value.remaining());
    out.write(value.array(), value.arrayOffset() + value.position(), value.remaining());
  }

  @Override
  public ByteBuffer deserialize(DataInput2 in, int available) throws IOException {
    return ByteBuffer.wrap(BytesSerializer.BYTES.deserialize(in, available));
  }
}
