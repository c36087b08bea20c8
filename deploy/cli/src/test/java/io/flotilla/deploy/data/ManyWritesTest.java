package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.deploy.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code put-many} and {@code delete-many} report when only some keys succeed. */
final class ManyWritesTest {
  private final List<ByteString> sent = new ArrayList<>();

  @Test
  void aForbiddenKeyIsNamedAndTheOthersAreWritten() {
    fails(
        1_000, Map.of("1", Code.PERMISSION_DENIED), 2, "999 of 1000 keys were set; '1' failed: no");
  }

  @Test
  void anUnknownOutcomeIsNeverHiddenByARefusal() {
    fails(
        3,
        Map.of("0", Code.PERMISSION_DENIED, "2", Code.UNKNOWN_OUTCOME),
        4,
        "1 of 3 keys were set, and 1 more may be; '2' failed: no");
  }

  @Test
  void anOutageStopsTheRestAndDoesNotClaimThatNothingHappened() {
    fails(1_000, Map.of("0", Code.UNAVAILABLE), 4, "255 of 1000 keys were set; '0' failed: no");
    assertThat(sent).hasSize(ManyWrites.WINDOW);
  }

  @Test
  void withoutAnyEffectTheFailureKeepsItsCode() {
    assertThatThrownBy(() -> write(1, Map.of("0", Code.UNAVAILABLE)))
        .isInstanceOf(FlotillaException.class);
  }

  @Test
  void aBusyKeyIsRepeatedWhileOthersAreWritten() {
    CompletableFuture<Boolean> starved = new CompletableFuture<>();
    List<ByteString> keys = Stream.of("0", "1", "2").map(ByteString::copyFromUtf8).toList();

    List<Boolean> results =
        ManyWrites.run(
            keys,
            "set",
            key -> {
              sent.add(key);
              if (sent.size() == keys.size()) {
                starved.completeExceptionally(new FlotillaException(Code.BUSY, "no"));
              }
              return sent.size() == 1 ? starved : CompletableFuture.completedFuture(true);
            });

    assertThat(results).containsExactly(true, true, true);
    fails(3, Map.of("0", Code.BUSY), 4, "2 of 3 keys were set; '0' failed: no");
  }

  private void fails(int keys, Map<String, Code> failures, int exit, String message) {
    assertThatThrownBy(() -> write(keys, failures))
        .hasMessage(message)
        .isInstanceOfSatisfying(
            CommandFailure.class, each -> assertThat(each.exit()).isEqualTo(exit));
  }

  private void write(int keys, Map<String, Code> failures) {
    ManyWrites.run(
        IntStream.range(0, keys).mapToObj(each -> ByteString.copyFromUtf8("" + each)).toList(),
        "set",
        key -> {
          sent.add(key);
          Code code = failures.get(key.toStringUtf8());
          return code == null
              ? CompletableFuture.completedFuture(true)
              : CompletableFuture.failedFuture(new FlotillaException(code, "no"));
        });
  }
}
