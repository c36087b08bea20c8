package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.Operation;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class RangeDeleteStepTest {
  @Test
  void aStepNamesItsCallerOnlyIfEveryLeaderKnowsThoseFields() {
    DeleteRangeRequest.Step old = firstStep(FeatureLevel.FOURTH);
    DeleteRangeRequest.Step current = firstStep(FeatureLevel.FIFTH);

    assertThat(current.getForUser()).isEqualTo("user:ada");
    assertThat(current.getForFlush()).isTrue();
    assertThat(old).isEqualTo(current.toBuilder().clearForUser().clearForFlush().build());
  }

  private static DeleteRangeRequest.Step firstStep(int level) {
    List<Operation.Builder> sent = new ArrayList<>();
    KeyValueStore silent =
        (KeyValueStore)
            Proxy.newProxyInstance(
                KeyValueStore.class.getClassLoader(),
                new Class<?>[] {KeyValueStore.class},
                (proxy, method, arguments) -> {
                  sent.add((Operation.Builder) ((Supplier<?>) arguments[1]).get());
                  return new CompletableFuture<>();
                });
    var unused =
        new RangeDelete(silent, new CompletableFuture<>())
            .onBehalfOf("user:ada", true, level)
            .start(Range.prefix("a/"));
    return sent.get(0).getDeleteRange().getStep();
  }
}
