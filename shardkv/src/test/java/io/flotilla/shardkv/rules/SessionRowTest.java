package io.flotilla.shardkv.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Report;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionRowTest {
  @Test
  void sessionRowsRoundTripAndCorruptOnesAreRejected() {
    SessionRow row =
        SessionRow.NEW
            .record(5, 7, new Answer(Answer.Kind.WRITTEN, 1L << 60), 0)
            .record(5, 6, Answer.of(Answer.Kind.DELETED), 0);
    ByteString bytes = row.encode();
    SessionRow back = SessionRow.decode(bytes).orElseThrow();
    assertThat(back.firstIncomplete()).isEqualTo(5);
    assertThat(back.answer(7)).contains(new Answer(Answer.Kind.WRITTEN, 1L << 60));
    assertThat(back.answer(6)).contains(Answer.of(Answer.Kind.DELETED));
    assertThat(back.answer(8)).isEmpty();
    assertThat(SessionRow.decode(bytes.substring(1))).isEmpty();
    assertThat(SessionRow.decode(bytes.concat(ByteString.copyFromUtf8("x")))).isEmpty();
    assertThat(back.encode()).isEqualTo(bytes);
  }

  /**
   * Replicas of older releases hash these bytes too, so they must be exactly the documented ones.
   */
  @Test
  void answersRecordedInAnyOrderGiveTheBytesOfTheFormat() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    Answer.Kind[] kinds = Answer.Kind.values();
    TreeMap<Long, Answer> answers = new TreeMap<>();
    SessionRow row = SessionRow.NEW;
    long first = 0;
    for (int step = 0; step < 5_000; step++) {
      long asked =
          first + (random.nextInt(50) == 0 ? 1L << random.nextInt(50) : random.nextInt(-9, 9));
      long from = Math.max(first, asked);
      long seq = from + random.nextInt(random.nextBoolean() ? 8 : 400);
      assertThat(row.answer(seq)).isEqualTo(Optional.ofNullable(answers.get(seq)));
      if (!answers.containsKey(seq)) {
        Answer.Kind kind = kinds[random.nextInt(kinds.length)];
        LongSupplier number = () -> random.nextLong() >> random.nextInt(64);
        Answer answer =
            kind == Answer.Kind.REPORTED
                ? new Answer(
                    kind,
                    0,
                    Stream.generate(() -> new Report(number.getAsLong(), number.getAsLong()))
                        .limit(random.nextInt(1, 9))
                        .toList())
                : new Answer(kind, number.getAsLong());
        first = from;
        answers.headMap(first).clear();
        answers.put(seq, answer);
        row = row.record(asked, seq, answer, 0);

        assertThat(row.encode()).isEqualTo(bytesOf(first, answers));
        row = step % 2 == 0 ? row : SessionRow.decode(row.encode()).orElseThrow();
      }
    }
  }

  @Test
  void aForcedRecoveryRenumbersReportedVersionsButNoSums() {
    Answer answer =
        new Answer(Answer.Kind.REPORTED, 0, List.of(new Report(11, 11), new Report(10, 12)));

    SessionRow row =
        SessionRow.NEW.record(1, 1, answer, 0).renumbered(new Renumbering(10, 5, 1_000));

    assertThat(row.answer(1).orElseThrow().reports())
        .containsExactly(new Report(1_001, 11), new Report(10, 12));
  }

  @Test
  void theChecksumOfARequestStaysWithItsAnswer() {
    Answer written = new Answer(Answer.Kind.WRITTEN, 3);
    assertThat(SessionRow.NEW.record(1, 1, written, -1).encode())
        .isEqualTo(ByteString.fromHex("01010081feffffff1f03"));

    SessionRow row =
        SessionRow.NEW
            .record(1, 1, written, 11)
            .record(1, 4, written, -44)
            .record(1, 2, written, 0)
            .record(1, 5, written, 55)
            .renumbered(new Renumbering(2, 1, 100));
    SessionRow back = SessionRow.decode(row.encode()).orElseThrow();

    Map.of(1, 11, 4, -44, 5, 55)
        .forEach((seq, check) -> {
          assertThat(back.answer(seq)).contains(new Answer(Answer.Kind.WRITTEN, 101));
          assertThat(back.isOfOtherRequest(seq, check + 1)).isTrue();
          assertThat(back.isOfOtherRequest(seq, check)).isFalse();
          assertThat(back.isOfOtherRequest(seq, 0)).isFalse();
        });
    assertThat(back.isOfOtherRequest(2, 22)).isFalse();
  }

  private static ByteString bytesOf(long first, TreeMap<Long, Answer> answers) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.writeUInt64NoTag(first);
    out.writeUInt32NoTag(answers.size());
    long previous = first;
    for (Map.Entry<Long, Answer> each : answers.entrySet()) {
      out.writeUInt64NoTag(each.getKey() - previous);
      out.writeUInt32NoTag(each.getValue().kind().code());
      out.writeUInt64NoTag(each.getValue().version() + each.getValue().reports().size());
      for (Report report : each.getValue().reports()) {
        out.writeUInt64NoTag(report.version());
        out.writeUInt64NoTag(report.sum());
      }
      previous = each.getKey();
    }
    out.flush();
    return bytes.toByteString();
  }
}
