package io.flotilla.deploy.plan.preserve;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.v1.KeyValue;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What is compared of one key. The version is left out, because a restore or an import writes the
 * same data under a new one. The value of a Redis collection is its head, which changes with every
 * element.
 *
 * @param value a hash of the value and its type
 * @param expiresAt milliseconds since 1970; 0 if the key never expires
 * @param lease 0 if the key has none
 */
record Fingerprint(ByteString key, HashCode value, long expiresAt, long lease) {
  static Fingerprint of(KeyValue row) {
    HashCode value =
        Hashing.sha256()
            .newHasher()
            .putBoolean(row.getCollection())
            .putBytes(row.getValue().asReadOnlyByteBuffer())
            .hash();
    return new Fingerprint(row.getKey(), value, row.getExpiresAtMs(), row.getLease());
  }

  static Fingerprint read(DataInput in) throws IOException {
    return new Fingerprint(
        ByteString.copyFrom(readBytes(in)),
        HashCode.fromBytes(readBytes(in)),
        in.readLong(),
        in.readLong());
  }

  void write(DataOutput out) throws IOException {
    writeBytes(key.toByteArray(), out);
    writeBytes(value.asBytes(), out);
    out.writeLong(expiresAt);
    out.writeLong(lease);
  }

  boolean hasExpiredAt(long millis) {
    return expiresAt != 0 && expiresAt <= millis;
  }

  /** Each renewal of a lease moves the expiry time of its keys, which is no change to them. */
  boolean expiresLike(Fingerprint other) {
    return lease == other.lease && (lease != 0 || expiresAt == other.expiresAt);
  }

  private static byte[] readBytes(DataInput in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
