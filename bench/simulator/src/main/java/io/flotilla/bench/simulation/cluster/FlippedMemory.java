package io.flotilla.bench.simulation.cluster;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** A bit flip in memory, which no checksum of files or frames detects. */
public final class FlippedMemory {
  private FlippedMemory() {}

  /**
   * Flips a bit of a value on one replica. The key must have been appended to, so that the bytes
   * are not shared with other replicas, and the value must be long enough that reads do not copy
   * it.
   */
  public static void flip(ClusterNode node, GroupId group, ByteString key, int shards) {
    KvMachine machine = node.state().orElseThrow().group(group.gid()).orElseThrow().machine();
    try {
      ByteString value = machine.reads().get(KeySlot.shard(key, shards), key).orElseThrow().value();
      UnsafeByteOperations.unsafeWriteTo(value, new Flip());
    } catch (StoreDamage damage) {
      throw new IllegalStateException("the replica is damaged already", damage);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Receives the backing array of a byte string and modifies it. */
  private static final class Flip extends ByteOutput {
    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] value, int offset, int length) {
      value[offset] ^= 1;
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      value[offset] ^= 1;
    }

    @Override
    public void write(ByteBuffer value) {}

    @Override
    public void writeLazy(ByteBuffer value) {}
  }
}
