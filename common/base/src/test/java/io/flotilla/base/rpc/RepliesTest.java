package io.flotilla.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.internal.v1.Voter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RepliesTest {
  private static final RpcFailure BUSY = new RpcFailure(RpcFailure.Code.BUSY, "busy");

  @Test
  void futureHoldsTheParsedResponseOrTheFailure() {
    Voter voter = Voter.newBuilder().setNode(7).build();

    var answered = Replies.future(Voter.parser(), reply -> reply.answer(voter.toByteString()));
    var failed = Replies.future(Voter.parser(), reply -> reply.fail(BUSY));

    assertThat(answered.join().response()).contains(voter);
    assertThat(failed.join().failure()).contains(BUSY);
  }

  @Test
  void malformedResponseLeavesTheOutcomeUnknown() {
    var result = Replies.future(Voter.parser(), reply -> reply.answer(ByteString.fromHex("ff")));

    assertThat(result.join().failure()).map(RpcFailure::isDefinite).contains(false);
  }

  @Test
  void bothCallbacksRunOnTheLoop() {
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    CompletableFuture<Boolean> failed = new CompletableFuture<>();
    try (ThreadEventLoop loop = new ThreadEventLoop("test", failed::completeExceptionally)) {
      Replies.onLoop(loop, response -> answered.complete(loop.inLoop()), failure -> {})
          .answer(ByteString.EMPTY);
      Replies.onLoop(loop, response -> {}, failure -> failed.complete(loop.inLoop())).fail(BUSY);

      assertThat(failed.join()).isTrue();
      assertThat(answered).isCompletedWithValue(true);
    }
  }
}
