package io.flotilla.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An address is taken for what it is, or refused with the mistake named. */
class HostPortTest {
  @Test
  void hostAndPortAreWhatWasWritten() {
    assertThat(HostPort.parse("db-1.example:7101")).isEqualTo(new HostPort("db-1.example", 7101));
    assertThat(HostPort.parse("[fe80::1%eth0]:1")).isEqualTo(new HostPort("[fe80::1%eth0]", 1));
    assertThat(HostPort.parse(" 10.0.0.1:65535 ")).hasToString("10.0.0.1:65535");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1:1",
        "127.9.8.7:1",
        "127.1:1",
        "LocalHost:1",
        "[::1]:1",
        "[0:0:0:0:0:0:0:1]:1",
        "[::ffff:127.0.0.1]:1"
      })
  void loopbackIsKnownHoweverItIsWritten(String text) {
    assertThat(HostPort.parse(text).isLoopback()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1.example:1", "127.example:1", "10.0.0.1:1", "[fe80::1]:1"})
  void reachableAddressIsNotLoopback(String text) {
    assertThat(HostPort.parse(text).isLoopback()).isFalse();
  }

  @Test
  void wildcardAddressIsRecognizedInEveryForm() {
    assertThat(HostPort.parse("0.0.0.0:1").isEveryAddress()).isTrue();
    assertThat(HostPort.parse("[::]:1").isEveryAddress()).isTrue();
    assertThat(HostPort.parse("[0:0::0]:1").isEveryAddress()).isTrue();
    assertThat(HostPort.parse("localhost:1").isEveryAddress()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "http://127.0.0.1:7101|leave out 'http://'",
        "http://127.0.0.1:7101/|leave out 'http://'",
        "::1:7101|an IPv6 address stands in brackets",
        "[::1]|an IPv6 address stands in brackets",
        "localhost|the port is missing",
        "localhost:|is not host:port",
        ":7101|is not host:port",
        "localhost:http|is not host:port",
        "my host:7101|is not host:port",
        "localhost:0|a port from 1 to 65535",
        "localhost:70000|a port from 1 to 65535",
        "127.0.0.256:7101|'127.0.0.256' is not an IP address",
        "[:::]:7101|'[:::]' is not an IP address",
        "``|is not host:port"
      })
  void mistakeIsNamed(String text, String reason) {
    assertThatThrownBy(() -> HostPort.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'" + text + "' is not host:port")
        .hasMessageContaining(reason);
  }
}
