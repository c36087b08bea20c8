package io.flotilla.deploy.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.LeaseResponse;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The renewals of {@code lease keep-alive --every 3s}. */
final class LeaseKeepAliveTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final List<Long> pauses = new ArrayList<>();

  private final List<Long> millisLeft = new ArrayList<>();
  private long nanos;

  @Test
  void theyOutlastAShortOutageAndEndWithTheLease() {
    boolean isAlive =
        repeat(
            List.of(
                renewed(),
                failed(Code.UNKNOWN_OUTCOME),
                failed(Code.UNAVAILABLE),
                failed(Code.SESSION_EXPIRED),
                renewed(),
                completedFuture(LeaseResponse.getDefaultInstance())));

    assertThat(isAlive).isFalse();
    assertThat(pauses).containsExactly(3_000L, 250L, 250L, 250L, 3_000L);
    assertThat(err.toString(UTF_8)).hasLineCount(2).contains("still trying", "renewed again");
  }

  @Test
  void theyEndBeforeTheLeaseCanHaveExpired() {
    List<CompletableFuture<LeaseResponse>> answers = new ArrayList<>(List.of(renewed()));
    answers.addAll(Collections.nCopies(10, failed(Code.UNAVAILABLE)));

    assertThatThrownBy(() -> repeat(answers)).hasMessageContaining("may have expired");
    assertThat(millisLeft).containsExactly(1_500L, 1_250L, 1_000L, 750L, 500L, 250L);
  }

  @Test
  void theyDoNotBeginInAnOutage() {
    assertThatThrownBy(() -> repeat(List.of(failed(Code.UNAVAILABLE), renewed())))
        .hasMessageContaining("may have expired");
  }

  @Test
  void aLostRightEndsThem() {
    assertThatThrownBy(() -> repeat(List.of(failed(Code.PERMISSION_DENIED))))
        .isInstanceOf(FlotillaException.class);
  }

  private boolean repeat(List<CompletableFuture<LeaseResponse>> answers) {
    Iterator<CompletableFuture<LeaseResponse>> next = answers.iterator();
    PrintStream stream = new PrintStream(err, true, UTF_8);
    return LeaseKeepAlive.repeat(
        left -> {
          left.ifPresent(time -> millisLeft.add(time.toMillis()));
          return next.next();
        },
        Duration.ofSeconds(3),
        pause -> {
          nanos += pause.toNanos();
          return pauses.add(pause.toMillis());
        },
        () -> nanos,
        new Shell(InputStream.nullInputStream(), stream, stream, Map.of(), false));
  }

  private static CompletableFuture<LeaseResponse> renewed() {
    return completedFuture(LeaseResponse.newBuilder().setId(7).setTtlMs(4_500).build());
  }

  private static CompletableFuture<LeaseResponse> failed(Code code) {
    return CompletableFuture.failedFuture(new FlotillaException(code, code.name()));
  }
}
