package io.flotilla.shardkv.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class SessionRowTest {
  @Test
  void sessionRowsRoundTripAndCorruptOnesAreRejected() {
    SessionRow row =
        SessionRow.NEW
            .record(5, 7, new Answer(Answer.Kind.WRITTEN, 1L << 60))
            .record(5, 6, Answer.of(Answer.Kind.DELETED));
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
}
