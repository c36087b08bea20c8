package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.LeaseId;

/**
 * When a key ends. It is known both as a time and as a duration, so that a TTL is measured by the
 * clock of the key's leader and not by that of this node.
 *
 * @param expiry what a write sends. A lease has only its id here.
 * @param atMillis since 1970
 */
record Deadline(Expiry expiry, long atMillis, long leftMillis) {
  static final Deadline NEVER =
      new Deadline(Expiry.newBuilder().setNever(true).build(), Long.MAX_VALUE, Long.MAX_VALUE);

  /** The four ways in which a command gives a time. */
  enum Form {
    EX(1_000, true),
    PX(1, true),
    EXAT(1_000, false),
    PXAT(1, false);

    private final int unitMillis;
    private final boolean isRelative;

    Form(int unitMillis, boolean isRelative) {
      this.unitMillis = unitMillis;
      this.isRelative = isRelative;
    }

    /** The deadline that {@code number} stands for. It may have passed. */
    Deadline read(long number, long nowMillis, String command) {
      long atMillis;
      try {
        atMillis =
            Math.addExact(Math.multiplyExact(number, unitMillis), isRelative ? nowMillis : 0);
      } catch (ArithmeticException overflow) {
        throw invalid(command);
      }
      // Programs give the greatest number for "never", and the store's last time serves as well.
      atMillis = isRelative ? atMillis : Math.min(atMillis, ExpiryLimits.TIME_MILLIS_MAX);
      long leftMillis = Math.max(atMillis, nowMillis) - nowMillis;
      if (isRelative && leftMillis > ExpiryLimits.TTL_MILLIS_MAX) {
        throw new CommandError(invalid(command).getMessage() + ": a TTL is at most 10 years");
      }
      Expiry.Builder expiry = Expiry.newBuilder();
      return new Deadline(
          (isRelative ? expiry.setTtlMs(leftMillis) : expiry.setAtMs(atMillis)).build(),
          atMillis,
          leftMillis);
    }

    /** Like {@link #read}, for the commands that take only a number above 0. */
    Deadline readPositive(ByteString word, long nowMillis, String command) {
      long number = Counters.integer(word);
      if (number <= 0) {
        throw invalid(command);
      }
      return read(number, nowMillis, command);
    }

    /** The deadline in this form, rounded to the nearest unit. */
    long show(Deadline deadline) {
      return ((isRelative ? deadline.leftMillis : deadline.atMillis) + unitMillis / 2) / unitMillis;
    }

    private static CommandError invalid(String command) {
      return new CommandError("invalid expire time in '" + command + "' command");
    }
  }

  static Deadline of(GetResponse row) {
    if (row.getExpiresAtMs() == 0) {
      return NEVER;
    }
    Expiry.Builder expiry = Expiry.newBuilder().setAtMs(row.getExpiresAtMs());
    if (row.getLease() != 0) {
      expiry.setLease(LeaseId.newBuilder().setId(row.getLease()));
    }
    return new Deadline(expiry.build(), row.getExpiresAtMs(), row.getTtlMs());
  }

  boolean isNever() {
    return expiry.hasNever();
  }

  boolean hasPassed() {
    return leftMillis == 0;
  }

  /** Positive if this deadline is later than {@code other}, and negative if it is earlier. */
  int compareWith(Deadline other) {
    return expiry.hasTtlMs()
        ? Long.compare(leftMillis, other.leftMillis)
        : Long.compare(atMillis, other.atMillis);
  }
}
