package io.flotilla.deploy.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandTree;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shrink to one replica. A command that goes ahead times out at a silent socket. */
@Tag("process")
final class ConfirmationTest {
  private final InputStream standardInput = System.in;

  @AfterEach
  void restoreTheInput() {
    System.setIn(standardInput);
    System.clearProperty("flotilla.keyboard");
  }

  @ParameterizedTest
  @CsvSource({
    "true, --replicas=1, n, true, false",
    "true, --replicas=1, '', true, false",
    "true, --replicas=1, ' Yes', true, true",
    "true, --replicas=1 --yes, n, false, true",
    "true, --replicas=3, n, false, true",
    "false, --replicas=1, n, false, true"
  })
  void onlyAPersonIsAsked(
      boolean hasKeyboard, String options, String typed, boolean asks, boolean goesAhead)
      throws IOException {
    System.setProperty("flotilla.keyboard", String.valueOf(hasKeyboard));
    System.setIn(new ByteArrayInputStream(typed.getBytes(UTF_8)));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = new PrintStream(printed, true, UTF_8);

    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String line =
          "ctl placement shrink --timeout=100ms --endpoints=127.0.0.1:" + silent.getLocalPort();
      new CommandTree(new Shell(System.in, err, err, Map.of(), true))
          .run((line + " " + options).split(" "));
    }

    assertThat(printed.toString(UTF_8).contains("Continue? [y/N]")).isEqualTo(asks);
    assertThat(printed.toString(UTF_8).contains("not confirmed")).isEqualTo(!goesAhead);
  }
}
