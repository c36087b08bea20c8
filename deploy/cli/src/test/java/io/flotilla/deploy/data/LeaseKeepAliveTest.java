package io.flotilla.deploy.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.deploy.command.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The renewals of {@code lease keep-alive --every 3s}. */
final class LeaseKeepAliveTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final List<Long> pauses = new ArrayList<>();

  @Test
  void theyOutlastAnOutageAndEndWithTheLease() {
    boolean isAlive =
        repeat(
            List.of(
                completedFuture(true),
                failed(Code.UNKNOWN_OUTCOME),
                failed(Code.UNAVAILABLE),
                failed(Code.SESSION_EXPIRED),
                completedFuture(true),
                completedFuture(false)));
    assertThat(isAlive).isFalse();
    assertThat(pauses).containsExactly(3_000L, 250L, 250L, 250L, 3_000L);
    assertThat(err.toString(UTF_8)).hasLineCount(2).contains("still trying", "renewed again");
  }

  @Test
  void theyMayBeginInAnOutage() {
    assertThat(repeat(List.of(failed(Code.UNAVAILABLE), completedFuture(false)))).isFalse();
  }

  @Test
  void aLostRightEndsThem() {
    assertThatThrownBy(() -> repeat(List.of(failed(Code.PERMISSION_DENIED))))
        .isInstanceOf(FlotillaException.class);
  }

  private boolean repeat(List<CompletableFuture<Boolean>> answers) {
    PrintStream stream = new PrintStream(err, true, UTF_8);
    return LeaseKeepAlive.repeat(
        answers.iterator()::next,
        Duration.ofSeconds(3),
        pause -> pauses.add(pause.toMillis()),
        new Shell(InputStream.nullInputStream(), stream, stream, Map.of(), false));
  }

  private static CompletableFuture<Boolean> failed(Code code) {
    return CompletableFuture.failedFuture(new FlotillaException(code, code.name()));
  }
}
