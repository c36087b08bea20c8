package io.flotilla.deploy.plan.preserve;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.View;
import io.flotilla.deploy.command.Await;
import io.flotilla.shardkv.redis.pages.Comparison;
import io.flotilla.shardkv.redis.pages.PageRef;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What is compared of one key. The version is left out, because a restore or an import writes the
 * same data under a new one. It also gives a Redis collection's pages a new id, so the elements
 * count, and not the head.
 *
 * @param value a hash of the value and its type
 * @param expiresAt milliseconds since 1970; 0 if the key never expires
 * @param lease 0 if the key has none
 */
record Fingerprint(ByteString key, HashCode value, long expiresAt, long lease) {
  /** The row must be of this view, which has the pages of a collection. */
  static Fingerprint of(KeyValue row, View view) {
    Optional<HashCode> elements =
        row.getCollection()
            ? new Comparison(refs -> pages(row, refs, view)).digest(row.getValue())
            : Optional.empty();
    HashCode value =
        Hashing.sha256()
            .newHasher()
            .putBoolean(row.getCollection())
            .putBytes(
                elements
                    .map(hash -> ByteBuffer.wrap(hash.asBytes()))
                    .orElseGet(row.getValue()::asReadOnlyByteBuffer))
            .hash();
    return new Fingerprint(row.getKey(), value, row.getExpiresAtMs(), row.getLease());
  }

  private static List<ByteString> pages(KeyValue head, List<PageRef> refs, View view) {
    long id = CollectionRows.idOf(head.getValue());
    List<CompletableFuture<GetResponse>> reads =
        refs.stream()
            .map(ref -> view.getResponse(new PageKey(head.getKey(), id, ref.number()).bytes()))
            .toList();
    return reads.stream().map(read -> Await.end(read).getValue()).toList();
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
