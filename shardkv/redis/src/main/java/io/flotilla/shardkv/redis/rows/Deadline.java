package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.LeaseId;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * When a key ends. A command gives either a time or a duration, and only the key's shard knows how
 * one becomes the other. The clock of this node has no say.
 *
 * @param expiry what a write sends. A lease has only its id here.
 * @param at in milliseconds since 1970
 * @param left in milliseconds
 */
public record Deadline(Expiry expiry, OptionalLong at, OptionalLong left) {
  public static final Deadline NEVER =
      new Deadline(
          Expiry.newBuilder().setNever(true).build(),
          OptionalLong.of(Long.MAX_VALUE),
          OptionalLong.of(Long.MAX_VALUE));

  /** The four ways in which a command gives a time. */
  public enum Form {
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
    public Deadline read(long number, String command) {
      if (number < Long.MIN_VALUE / unitMillis || number > numberMax()) {
        throw invalid(command);
      }
      long millis = number * unitMillis;
      if (isRelative && millis > ExpiryLimits.TTL_MILLIS_MAX) {
        throw CommandError.of(
            Refusal.OTHER, invalid(command).getMessage() + ": a TTL is at most 10 years");
      }
      // Programs give the greatest number for "never", and the store's last time serves as well.
      return isRelative
          ? after(Math.max(0, millis))
          : until(Math.min(millis, ExpiryLimits.TIME_MILLIS_MAX));
    }

    /** Redis refuses a number whose time does not fit 64 bits. */
    private long numberMax() {
      return (Long.MAX_VALUE - (isRelative ? ExpiryLimits.TIME_MILLIS_MAX : 0)) / unitMillis;
    }

    /** Like {@link #read}, for the commands that take only a number above 0. */
    public Deadline readPositive(ByteString word, String command) {
      long number = Arguments.integer(word);
      if (number <= 0) {
        throw invalid(command);
      }
      return read(number, command);
    }

    /** The deadline in this form, rounded to the nearest unit. */
    public long show(Deadline deadline, LongSupplier now) {
      long millis = isRelative ? deadline.leftMillis(now) : deadline.atMillis(now);
      return (millis + unitMillis / 2) / unitMillis;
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
    return new Deadline(
        expiry.build(), OptionalLong.of(row.getExpiresAtMs()), OptionalLong.of(row.getTtlMs()));
  }

  private static Deadline after(long millis) {
    return new Deadline(
        Expiry.newBuilder().setTtlMs(millis).build(),
        OptionalLong.empty(),
        OptionalLong.of(millis));
  }

  private static Deadline until(long millis) {
    return new Deadline(
        Expiry.newBuilder().setAtMs(millis).build(),
        OptionalLong.of(millis),
        millis > 0 ? OptionalLong.empty() : OptionalLong.of(0));
  }

  public boolean isNever() {
    return expiry.hasNever();
  }

  /** Whether it has passed whatever the time is. The store takes no such deadline. */
  public boolean hasAlwaysPassed() {
    return left.equals(OptionalLong.of(0));
  }

  /** Like the other methods, it asks {@code now} only if the answer depends on the time. */
  boolean hasPassed(LongSupplier now) {
    return leftMillis(now) == 0;
  }

  /** Positive if this deadline is later than {@code other}, and negative if it is earlier. */
  public int compareWith(Deadline other, LongSupplier now) {
    return at.isEmpty()
        ? Long.compare(leftMillis(now), other.leftMillis(now))
        : Long.compare(atMillis(now), other.atMillis(now));
  }

  private long atMillis(LongSupplier now) {
    return at.orElseGet(() -> now.getAsLong() + left.orElseThrow());
  }

  private long leftMillis(LongSupplier now) {
    return left.orElseGet(() -> Math.max(0, at.orElseThrow() - now.getAsLong()));
  }
}
