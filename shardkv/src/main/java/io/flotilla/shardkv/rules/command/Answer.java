package io.flotilla.shardkv.rules.command;

import java.util.List;

/**
 * What the state machine answers to a client's operation. It is recorded with the session, so it is
 * small by construction and carries no value.
 *
 * @param kind what happened
 * @param version the key's version afterwards, 0 if it is absent; always 0 for deletes and limits.
 *     After an increment it is the sum instead, which a retry must get again
 * @param reports what a transaction has made of the keys that its caller asked about
 */
public record Answer(Kind kind, long version, List<Report> reports) {
  /** What happened. The codes are part of the format of session rows and never change. */
  public enum Kind {
    /** Put or append took effect. */
    WRITTEN(1),
    /** Delete removed a key. */
    DELETED(2),
    /** Delete found nothing. */
    NOT_FOUND(3),
    /** Compare-and-set took effect. */
    SWAPPED(4),
    /** Compare-and-set found something else. */
    NOT_SWAPPED(5),
    /** Put-if-version took effect. */
    STORED(6),
    /** Put-if-version found another version. */
    NOT_STORED(7),
    /** The key is empty or too long. */
    KEY_LIMIT(8),
    /** The value, or the result of an append, is too long. */
    VALUE_LIMIT(9),
    /** A transaction's compares held. */
    TOOK_THEN(10),
    /** A compare of a transaction did not hold. */
    TOOK_OTHERWISE(11),
    /** This try of a transaction never has an effect. */
    ABORTED(12),
    /** Delete-if-version found another version, or no key. */
    NOT_DELETED(13),
    /** Increment took effect. */
    INCREMENTED(14),
    /** Increment found a value that is not a number. */
    NOT_A_NUMBER(15),
    /** The sum of an increment does not fit 64 bits. */
    OVERFLOW(16),
    /** The lease is gone. */
    NO_LEASE(17),
    /** The key belongs to another lease. */
    OTHER_LEASE(18),
    /** The lease has as many keys as it may. */
    LEASE_FULL(19),
    /** A step of a range delete has reached the range's end. The number is its count of keys. */
    RANGE_ENDED(20),
    /** The same, but keys remain for a further step. The end of leases answers so too. */
    RANGE_GOES_ON(21),
    /** A step found a key above its ceiling, and removed nothing. The number is a new ceiling. */
    RANGE_CHANGED(22),
    /** A transaction's compares held, and the answer has reports. */
    REPORTED(23),
    /** An append, an increment or a conditional put found the head of a collection. */
    WRONG_TYPE(24),
    /** The shard belongs to a standby. */
    STANDBY(30),
    /** The shard is being restored. */
    RESTORING(31),
    /** The shard belongs to a former primary. */
    DEMOTED(32);

    private static final Kind[] BY_CODE = byCode();

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }

    public static boolean isCode(int code) {
      return code >= 1 && code < BY_CODE.length && BY_CODE[code] != null;
    }

    public static Kind ofCode(int code) {
      return BY_CODE[code];
    }

    private static Kind[] byCode() {
      Kind[] kinds = new Kind[DEMOTED.code + 1];
      kinds[0] = WRITTEN;
      for (Kind kind : values()) {
        kinds[kind.code] = kind;
      }
      return kinds;
    }
  }

  /** An answer without reports. */
  public Answer(Kind kind, long version) {
    this(kind, version, List.of());
  }

  /** Whether the number is a version, and not a sum or a count. */
  public boolean hasVersion() {
    return kind != Kind.INCREMENTED && kind != Kind.RANGE_ENDED && kind != Kind.RANGE_GOES_ON;
  }

  public static Answer of(Kind kind) {
    return new Answer(kind, 0);
  }
}
