package io.flotilla.shardkv.redis.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplyCodecTest {
  private static final List<Reply> SAMPLES =
      List.of(
          Reply.NIL,
          Reply.NIL_ARRAY,
          Reply.OK,
          Reply.error("byte \u00ff"),
          Refusal.BYTES.error("too large"),
          Reply.of(Long.MIN_VALUE),
          Reply.of("\0\u00ff"),
          new Reply.Verbatim("mkd", "text"),
          new Reply.Bool(true),
          new Reply.Bool(false),
          new Reply.Numeral(true, "1.5"),
          new Reply.Numeral(false, "15"),
          Reply.array(),
          new Reply.Publishing(List.of(Request.of("publish", "c", "m")), Optional.empty()),
          new Reply.Publishing(
              List.of(new Request(Request.of("spublish", "c", "").words(), 3)),
              Optional.of(Reply.NIL)),
          new Reply.Members(List.of(Reply.OK)),
          new Reply.Keyed(List.of(Reply.OK, Reply.NIL)),
          new Reply.Couples(List.of(Reply.OK, Reply.NIL)),
          Reply.pairs(Reply.OK, Reply.array(Reply.NIL)));

  @Test
  void everyKindOfReplyArrivesUnchanged() {
    assertThat(SAMPLES.stream().<Class<?>>map(Object::getClass))
        .containsAll(recordsOf(Reply.class).toList());
    assertThat(ReplyCodec.decode(SAMPLES.stream().map(ReplyCodec::encode).toList()))
        .isEqualTo(SAMPLES);
  }

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(ReplyCodecTest::recordsOf)
        : Stream.of(type);
  }
}
