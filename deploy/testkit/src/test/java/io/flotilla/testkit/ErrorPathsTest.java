package io.flotilla.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.coordination.HeldLock;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The examples of docs/use/spring-and-tests.md about failures. */
class ErrorPathsTest {
  @Test
  void aFailedPaymentMayHaveBeenMade() {
    FakeFlotilla fake = new FakeFlotilla();
    BlockingStore<String, String> store = fake.blocking();

    fake.loseNextAnswer();
    var failure = assertThrows(FlotillaException.class, () -> store.increment("paid/ada", 30));

    assertEquals(FlotillaException.Code.UNKNOWN_OUTCOME, failure.code());
    assertEquals(Optional.of("30"), store.get("paid/ada"));
  }

  @Test
  void anotherWorkerTakesOverFromOneThatIsCutOff() {
    try (FakeFlotilla first = new FakeFlotilla();
        FakeFlotilla second = first.newClient()) {
      HeldLock lock = first.blocking().lock("report");
      assertTrue(second.blocking().tryLock("report", Duration.ZERO).isEmpty());

      first.disconnect();
      first.advance(Duration.ofMinutes(1));

      assertFalse(lock.isHeld());
      assertTrue(second.blocking().tryLock("report", Duration.ZERO).isPresent());
    }
  }
}
