package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.CopySeams;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The {@code SavedBackup.parts} that a reserved cluster holds whole, so that a repeated restore can
 * leave them out. They are kept in the memo, which a disk at its quota still takes: the name of the
 * restore, a zero byte, the writer's id, the salt, the number of records, and a bit for each part.
 * A promoted cluster needs its memo for the way back, so a repetition there writes all parts again.
 * Any thread.
 */
final class RestoredParts {
  private static final byte END_OF_NAME = 0;
  private static final int HEAD_BYTES = 1 + 3 * Long.BYTES;

  private final CopySeams seams;
  private final ReservedWriter writer;
  private final ByteString name;
  private final long momentMillis;
  private final AtomicReference<Done> done = new AtomicReference<>(new Done(BigInteger.ZERO, 0));

  /** Changes the ids of collections. It is set before the first part, and is the same for all. */
  private long salt;

  private boolean hasMemo;

  private record Done(BigInteger parts, long records) {}

  /** Begins with no parts. {@code name} is text. */
  RestoredParts(
      CopySeams seams, ReservedWriter writer, ByteString name, long momentMillis, long salt) {
    this.seams = seams;
    this.writer = writer;
    this.name = name;
    this.momentMillis = momentMillis;
    this.salt = salt;
  }

  /** Whether the cluster's last restore had this name. Earlier releases store only the name. */
  static boolean isNamed(ReservationSnapshot seen, ByteString name) {
    ByteString memo = seen.memo();
    return memo.startsWith(name)
        && (memo.size() == name.size() || memo.byteAt(name.size()) == END_OF_NAME);
  }

  /** Takes over the parts of the writer before, if that has begun the same restore. */
  void inherit(ReservationSnapshot seen) {
    if (!isNamed(seen, name) || seen.memo().size() < name.size() + HEAD_BYTES) {
      return;
    }
    ByteBuffer in = seen.memo().substring(name.size() + 1).asReadOnlyByteBuffer();
    long author = in.getLong();
    // SAFETY only-untouched-parts-are-kept: a shard may have been lost, or written by others
    if (seen.shards().stream().allMatch(shard -> shard.getWriter() == author)) {
      salt = in.getLong();
      long records = in.getLong();
      done.set(new Done(new BigInteger(1, ByteString.copyFrom(in).toByteArray()), records));
    }
  }

  long salt() {
    return salt;
  }

  boolean has(int part) {
    return done().parts().testBit(part);
  }

  long records() {
    return done().records();
  }

  /** Stores that the cluster has all {@code count} records of {@code part}. */
  void add(int part, long count) {
    store(done.updateAndGet(old -> new Done(old.parts().setBit(part), old.records() + count)));
  }

  /** Marks the reservation with the name, and with the parts that it has inherited. */
  void begin(ReservationSnapshot seen) {
    hasMemo = !seen.hasStandbyMemo();
    store(done());
  }

  private Done done() {
    return Objects.requireNonNull(done.get());
  }

  /** Memos may overtake each other, which only makes the next restore write a part again. */
  private void store(Done now) {
    if (!hasMemo) {
      return;
    }
    byte[] bits = now.parts().toByteArray();
    ByteBuffer rest = ByteBuffer.allocate(HEAD_BYTES + bits.length);
    rest.put(END_OF_NAME).putLong(writer.id()).putLong(salt).putLong(now.records()).put(bits);
    ByteString memo = name.concat(ByteString.copyFrom(rest.flip()));
    seams.await(writer.remember(memo, momentMillis, /* isReached= */ false));
  }
}
