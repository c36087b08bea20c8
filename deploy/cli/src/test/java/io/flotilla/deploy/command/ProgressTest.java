package io.flotilla.deploy.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The summary of a long command. */
final class ProgressTest {
  @ParameterizedTest
  @CsvSource({"0,(0/s)", "3,(0.003/s)", "300,(0.3/s)", "3000,(3/s)"})
  void onlyNoWorkHasARateOfZero(long done, String rate) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(printed, true, UTF_8);
    Shell shell = new Shell(InputStream.nullInputStream(), err, err, Map.of(), false);
    long startNanos = System.nanoTime() - Duration.ofSeconds(1_000).toNanos();

    new Progress(shell, "shards", startNanos).end("moved", done);

    assertThat(printed.toString(UTF_8)).startsWith("moved " + done + " shards in ").contains(rate);
  }
}
