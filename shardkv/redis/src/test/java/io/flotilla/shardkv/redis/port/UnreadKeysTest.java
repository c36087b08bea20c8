package io.flotilla.shardkv.redis.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class UnreadKeysTest {
  private static final Command COPY = new Command("copy", 3, Command.Kind.WRITE, 1, 2, 1);
  private static final Command DEL = Command.onKey("del", 2, Command.Kind.WRITE);

  @ParameterizedTest
  @EnumSource(FlotillaException.Code.class)
  void everyFailureOfTheStoreLeavesItsKeysUnread(FlotillaException.Code code) {
    UnreadKeys unread = new UnreadKeys(() -> 0);
    Reply.Failure failure = (Reply.Failure) Failures.of(new FlotillaException(code, "it failed"));

    unread.note(
        unread.begin(COPY, Request.of("COPY", "k", "to"), /* isQueuing= */ false, 10), failure, 10);

    assertThat(unread.areEndangeredBy(DEL, Request.of("DEL", "k"), 20)).isTrue();
    assertThat(unread.areEndangeredBy(DEL, Request.of("DEL", "k"), 5)).isFalse();
    assertThat(unread.areEndangeredBy(DEL, Request.of("DEL", "other"), 20)).isFalse();
  }
}
