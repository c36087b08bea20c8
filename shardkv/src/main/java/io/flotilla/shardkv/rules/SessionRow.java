package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.Report;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A shard's record of one session: the first incomplete sequence number, and the recorded answers
 * from there on. Immutable; at most {@link Limits#OUTSTANDING_MAX} answers.
 *
 * <p>Format: firstIncomplete, number of answers, then for each, by ascending seq, the distance from
 * the previous seq (the first: from firstIncomplete), the answer's code and its version; all
 * varints. The bits of the code from {@link #CHECK_SHIFT} on hold the checksum of the request. An
 * answer with reports has their number in place of the version, and then the version and sum of
 * each.
 *
 * <p>Every operation reads and writes a row, so the answers stay encoded. The usual operation is
 * newer than all of them, and only copies the bytes of those that remain.
 */
final class SessionRow {
  /** The row of a new session. */
  static final SessionRow NEW = new SessionRow(ByteString.copyFrom(new byte[2]), 0, 0, -1);

  private static final int VARINT_BYTES_MAX = 10;

  private static final int CHECK_SHIFT = Byte.SIZE;

  /** One more answer, and longer forms of the two numbers before the answers. */
  private static final int GROWTH_BYTES_MAX = 4 * VARINT_BYTES_MAX;

  private final ByteString bytes;
  private final long firstIncomplete;
  private final int count;
  private final long lastSeq;

  private SessionRow(ByteString bytes, long firstIncomplete, int count, long lastSeq) {
    this.bytes = bytes;
    this.firstIncomplete = firstIncomplete;
    this.count = count;
    this.lastSeq = lastSeq;
  }

  long firstIncomplete() {
    return firstIncomplete;
  }

  /** The recorded answer to {@code seq}. */
  Optional<Answer> answer(long seq) {
    if (seq > lastSeq) {
      return Optional.empty();
    }
    Reader in = new Reader(bytes);
    return in.skipBelow(seq) && in.seq == seq ? Optional.of(in.answer()) : Optional.empty();
  }

  /**
   * Whether the answer to {@code seq} was recorded for a request with another checksum. An attempt
   * before an upgrade, or through an older node, has the checksum 0, which matches every other.
   */
  boolean isOfOtherRequest(long seq, int check) {
    Reader in = new Reader(bytes);
    return check != 0 && in.skipBelow(seq) && in.seq == seq && in.check != 0 && in.check != check;
  }

  /**
   * A copy with one more answer, pruned below {@code newFirstIncomplete}. That mark never
   * decreases, although a late attempt carries an old value.
   */
  SessionRow record(long newFirstIncomplete, long seq, Answer answer, int check) {
    long from = Math.max(firstIncomplete, newFirstIncomplete);
    Check.that(seq >= from, "answer %d recorded below %d", seq, from);
    if (from > lastSeq) {
      return new Writer(from, 1, 0).add(seq, answer, check).row();
    }
    Reader in = new Reader(bytes);
    in.skipBelow(from);
    int kept = count - in.read + 1;
    Check.that(kept < Limits.OUTSTANDING_MAX, "%d answers in one row", kept + 1);
    Writer out = new Writer(from, kept + 1, bytes.size());
    if (seq > lastSeq) {
      return out.addRest(in, lastSeq).add(seq, answer, check).row();
    }
    for (; in.seq < seq; in.next()) {
      out.add(in.seq, in.answer(), in.check);
    }
    Check.that(in.seq != seq, "answer %d recorded twice", seq);
    return out.add(seq, answer, check).addRest(in, lastSeq).row();
  }

  /** A copy whose answers have the new versions. */
  SessionRow renumbered(Renumbering versions) {
    Writer out = new Writer(firstIncomplete, count, bytes.size() + count * VARINT_BYTES_MAX);
    for (Reader in = new Reader(bytes); in.next(); ) {
      out.add(in.seq, versions.of(in.answer()), in.check);
    }
    return out.row();
  }

  ByteString encode() {
    return bytes;
  }

  /** Decodes a row; empty if the bytes are malformed. */
  static Optional<SessionRow> decode(ByteString bytes) {
    Reader in = new Reader(bytes);
    long firstIncomplete = in.seq;
    long lastSeq = -1;
    while (in.next()) {
      lastSeq = in.seq;
    }
    return in.isSound && in.at == bytes.size()
        ? Optional.of(new SessionRow(bytes, firstIncomplete, in.read, lastSeq))
        : Optional.empty();
  }

  /** Steps through the answers of a row. It stops where the bytes are malformed. */
  private static final class Reader {
    final ByteString bytes;
    final long count;
    boolean isSound = true;
    int at;
    int read;
    long seq;
    int code;
    int check;
    long version;
    List<Report> reports = List.of();

    Reader(ByteString bytes) {
      this.bytes = bytes;
      this.seq = number();
      this.count = number();
      isSound &= seq >= 0 && count >= 0 && count <= Limits.OUTSTANDING_MAX;
    }

    boolean next() {
      if (!isSound || read == count) {
        return false;
      }
      long step = number();
      seq += step;
      long checkedCode = number();
      code = (int) checkedCode & ((1 << CHECK_SHIFT) - 1);
      check = (int) (checkedCode >>> CHECK_SHIFT);
      version = number();
      reports = code == Answer.Kind.REPORTED.code() ? reports(version) : List.of();
      boolean ascends = step > 0 || (step == 0 && read == 0);
      isSound &=
          ascends
              && seq >= 0
              && checkedCode >>> (CHECK_SHIFT + Integer.SIZE) == 0
              && Answer.Kind.isCode(code);
      read++;
      return isSound;
    }

    /** Steps to the first answer from {@code wanted} on; false if there is none. */
    boolean skipBelow(long wanted) {
      while (next()) {
        if (seq >= wanted) {
          return true;
        }
      }
      return false;
    }

    Answer answer() {
      return new Answer(Answer.Kind.ofCode(code), reports.isEmpty() ? version : 0, reports);
    }

    private List<Report> reports(long wanted) {
      List<Report> found = new ArrayList<>();
      while (isSound && found.size() < wanted) {
        found.add(new Report(number(), number()));
      }
      return found;
    }

    private long number() {
      long number = 0;
      for (int shift = 0; shift < Long.SIZE && at < bytes.size(); shift += 7) {
        byte next = bytes.byteAt(at++);
        number |= (long) (next & 0x7f) << shift;
        if (next >= 0) {
          return number;
        }
      }
      isSound = false;
      return 0;
    }
  }

  /** Builds a row from answers in ascending order. */
  private static final class Writer {
    private final long firstIncomplete;
    private final int count;
    private byte[] bytes;
    private int at;
    private long previous;

    /** {@code oldBytes} is the size of the row that all answers but one come from. */
    Writer(long firstIncomplete, int count, int oldBytes) {
      this.firstIncomplete = firstIncomplete;
      this.count = count;
      this.bytes = new byte[oldBytes + GROWTH_BYTES_MAX];
      this.previous = firstIncomplete;
      number(firstIncomplete);
      number(count);
    }

    Writer add(long seq, Answer answer, int check) {
      number(seq - previous);
      number((Integer.toUnsignedLong(check) << CHECK_SHIFT) | answer.kind().code());
      if (answer.reports().isEmpty()) {
        number(answer.version());
      } else {
        add(answer.reports());
      }
      previous = seq;
      return this;
    }

    private void add(List<Report> reports) {
      // Whatever room was left for the other answers stays.
      bytes = Arrays.copyOf(bytes, bytes.length + 2 * VARINT_BYTES_MAX * reports.size());
      number(reports.size());
      for (Report report : reports) {
        number(report.version());
        number(report.sum());
      }
    }

    /** Adds the answer at {@code in} and all later ones, whose distances stay as they are. */
    Writer addRest(Reader in, long lastSeq) {
      add(in.seq, in.answer(), in.check);
      in.bytes.substring(in.at).copyTo(bytes, at);
      at += in.bytes.size() - in.at;
      previous = lastSeq;
      return this;
    }

    SessionRow row() {
      ByteString written = UnsafeByteOperations.unsafeWrap(bytes, 0, at);
      return new SessionRow(written, firstIncomplete, count, count == 0 ? -1 : previous);
    }

    private void number(long number) {
      long rest = number;
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        bytes[at++] = (byte) (rest | 0x80);
      }
      bytes[at++] = (byte) rest;
    }
  }
}
