package io.flotilla.shardkv.redis.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RefusedReadsTest {
  private static final Command DEL = Command.onKey("del", 2, Command.Kind.WRITE);
  private static final Request REMOVAL = Request.of("DEL", "k");
  private static final RefusedReads.Reads READ =
      new RefusedReads.Reads(() -> Map.of(Veto.fingerprint(REMOVAL.word(1)), "get"), true);

  @ParameterizedTest
  @CsvSource({
    "TRYAGAIN the rate is used up, TRYAGAIN",
    "CLUSTERDOWN no leader, CLUSTERDOWN",
    "EXECABORT Transaction discarded because of: TRYAGAIN no room, TRYAGAIN",
    "UNKNOWN the command may have been executed, TRYAGAIN",
    "WRONGTYPE no list, none"
  })
  void aRemovalThatHasArrivedSharesThePassingErrorOfItsRead(String error, String code) {
    RefusedReads reads = new RefusedReads(() -> 0);
    reads.countArrived(20);

    reads.note(READ, new Reply.Failure(error), 10);

    assertThat(
            reads
                .vetoOn(DEL, REMOVAL, 20)
                .map(veto -> ((Reply.Failure) veto).line())
                .orElse("none"))
        .startsWith(code);
    reads.caughtUp(/* isIdle= */ false);
    assertThat(reads.vetoOn(DEL, REMOVAL, 30)).isEmpty();
  }

  /** A refusal that needs no read can come before the reply to an earlier command. */
  @Test
  void aRefusalStopsOnlyTheRemovalsBehindIt() {
    RefusedReads reads = new RefusedReads(() -> 0);
    reads.countArrived(50);
    Reply.Failure failure = new Reply.Failure("TRYAGAIN no room");

    reads.note(READ, failure, 40);
    assertThat(reads.vetoOn(DEL, REMOVAL, 30)).isEmpty();
    reads.note(READ, failure, 20);
    reads.note(READ, failure, 35);

    assertThat(reads.vetoOn(DEL, REMOVAL, 10)).isEmpty();
    assertThat(reads.vetoOn(DEL, REMOVAL, 30)).isPresent();
    assertThat(reads.vetoOn(DEL, REMOVAL, 50)).isPresent();
  }

  @Test
  void onAConnectionThatIsNeverIdleOneRepetitionIsEnough() {
    RefusedReads reads = new RefusedReads(() -> 0);
    reads.countArrived(10);
    reads.note(READ, new Reply.Failure("TRYAGAIN no room"), 10);
    reads.countArrived(90);
    reads.forgetUpTo(90);
    Reply stopped = reads.vetoOn(DEL, REMOVAL, 100).orElseThrow();
    reads.caughtUp(/* isIdle= */ false);

    reads.countArrived(10);
    reads.note(READ, (Reply.Failure) stopped, 100);

    assertThat(reads.vetoOn(DEL, REMOVAL, 110)).isEmpty();
  }
}
