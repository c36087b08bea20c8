package io.flotilla.shardkv.digest;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.shardkv.store.row.Lifetime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A running hash of all applied effects. Replicas whose hashes differ at the same log position have
 * diverged. On the group's loop.
 */
public final class EffectChain {
  private final Checksum checksum = new Checksum();
  private long value;

  public EffectChain(long value) {
    this.value = value;
  }

  public long value() {
    return value;
  }

  public void mix(long word) {
    // The SplitMix64 finalizer: every input bit affects every output bit.
    long x = (value ^ word) + 0x9e3779b97f4a7c15L;
    x = (x ^ (x >>> 30)) * 0xbf58476d1ce4e5b9L;
    x = (x ^ (x >>> 27)) * 0x94d049bb133111ebL;
    value = x ^ (x >>> 31);
  }

  /**
   * Uses a CRC of the current bytes. {@code hashCode} is cached, so it would miss later corruption,
   * and it costs a multiplication per byte.
   */
  public void mix(ByteString bytes) {
    mix((long) bytes.size() << 32 | checksum.of(bytes));
  }

  /** A plain row adds nothing, so that its hash is the same in every release. */
  public void mix(Lifetime lifetime) {
    if (lifetime.isLimited()) {
      mix(lifetime.expiresAt());
      mix(lifetime.lease());
    }
    if (lifetime.isProvisional()) {
      mix(lifetime.provisionalTtl());
    }
    if (lifetime.isRewritten()) {
      mix(lifetime.writtenVersion());
    }
    if (lifetime.isCollection()) {
      mix(-1);
    }
  }

  /** Reads a byte string without copying it. */
  private static final class Checksum extends ByteOutput {
    private final CRC32C crc = new CRC32C();

    long of(ByteString bytes) {
      crc.reset();
      try {
        UnsafeByteOperations.unsafeWriteTo(bytes, this);
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      return crc.getValue();
    }

    @Override
    public void write(byte value) {
      crc.update(value);
    }

    @Override
    public void write(byte[] value, int offset, int length) {
      crc.update(value, offset, length);
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      crc.update(value, offset, length);
    }

    @Override
    public void write(ByteBuffer value) {
      crc.update(value);
    }

    @Override
    public void writeLazy(ByteBuffer value) {
      crc.update(value);
    }
  }
}
