package io.flotilla.shardkv.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplyWriterTest {
  private static final Reply EVERY_TYPE =
      Reply.array(
          Reply.OK,
          Reply.error("no"),
          Reply.of(Long.MIN_VALUE),
          Reply.of("a\r\n\u00ff"),
          Reply.NIL,
          new Reply.Verbatim("text"),
          new Reply.Members(List.of(Reply.of(1))),
          Reply.pairs(Reply.of(""), Reply.array()));
  private static final String START =
      "*8\r\n+OK\r\n-ERR no\r\n:-9223372036854775808\r\n$4\r\na\r\n\u00ff\r\n";

  @Test
  void secondVersionHasOnlyArraysAndByteStrings() {
    assertThat(text(EVERY_TYPE, 2))
        .isEqualTo(START + "$-1\r\n$4\r\ntext\r\n*1\r\n:1\r\n*2\r\n$0\r\n\r\n*0\r\n");
    assertThat(text(Reply.NIL_ARRAY, 2)).isEqualTo("*-1\r\n");
  }

  @Test
  void thirdVersionHasItsOwnTypes() {
    assertThat(text(EVERY_TYPE, 3))
        .isEqualTo(START + "_\r\n=8\r\ntxt:text\r\n~1\r\n:1\r\n%1\r\n$0\r\n\r\n*0\r\n");
    assertThat(text(Reply.NIL_ARRAY, 3)).isEqualTo("_\r\n");
  }

  @Test
  void quotedArgumentCannotForgeAReply() {
    assertThat(text(Reply.error("x\r\n+OK\u010a"), 2)).isEqualTo("-ERR x  +OK?\r\n");
  }

  private static String text(Reply reply, int protocol) {
    return ReplyWriter.encode(reply, protocol).toString(ISO_8859_1);
  }
}
