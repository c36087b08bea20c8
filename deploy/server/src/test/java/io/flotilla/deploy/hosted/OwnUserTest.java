package io.flotilla.deploy.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.deploy.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class OwnUserTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final InetSocketAddress PORT = new InetSocketAddress(LOOPBACK, 0x1BBD);

  @Test
  void onlyAnOpenSocketOfTheCallerNamesItsOwner() {
    assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN);
    String mapped = "0000000000000000FFFF00000100007F";
    List<String> list =
        List.of(
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid",
            row("0100007F:1BBD", "0100007F:A001", "01", 1000),
            row("0100007F:A001", "0100007F:1BBD", "01", 1001),
            row(mapped + ":A002", mapped + ":1BBD", "01", 1000),
            row("0100007F:A003", "0100007F:1BBD", "05", 0),
            row("0200007F:A004", "0100007F:1BBD", "01", 1000));

    assertThat(OwnUser.ownerIn(list, new InetSocketAddress(LOOPBACK, 0xA001), PORT))
        .contains("1001");
    assertThat(OwnUser.ownerIn(list, new InetSocketAddress(LOOPBACK, 0xA002), PORT))
        .contains("1000");
    assertThat(OwnUser.ownerIn(list, new InetSocketAddress(LOOPBACK, 0xA003), PORT)).isEmpty();
    assertThat(OwnUser.ownerIn(list, new InetSocketAddress(LOOPBACK, 0xA004), PORT)).isEmpty();
    assertThat(List.of("0", "1000", "1001").stream().filter(new OwnUser("1000")::isTrusted))
        .containsExactly("0", "1000");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void ownConnectionIsAdmittedWhileItIsOpen() throws IOException {
    OwnUser user = OwnUser.find().orElseThrow();
    try (ServerSocket port = new ServerSocket(0, 1, LOOPBACK)) {
      InetSocketAddress to = (InetSocketAddress) port.getLocalSocketAddress();
      InetSocketAddress from;
      try (Socket caller = new Socket(LOOPBACK, port.getLocalPort())) {
        from = (InetSocketAddress) caller.getLocalSocketAddress();
        assertThat(user.test(from, to)).isTrue();
      }
      assertThat(user.test(from, to)).isFalse();
    }
  }

  @Test
  void onlyANodeWithoutAddressesIsPrivate(@TempDir Path dir) throws ConfigException, IOException {
    Map<String, String> settings =
        new TreeMap<>(Map.of("node.id", "1", "node.dir", dir.toString()));
    settings.put("listen.peer", "127.0.0.1:7302");
    settings.put("listen.redis", "off");
    assertThat(HostedSettings.read(settings).isPrivate()).isTrue();
    settings.put("listen.client", "127.0.0.1:7101");
    assertThat(HostedSettings.read(settings).isPrivate()).isFalse();
  }

  private static String row(String local, String remote, String state, int uid) {
    return "   1: "
        + local
        + " "
        + remote
        + " "
        + state
        + " 00000000:00000000 00:00000000 00000000  "
        + uid
        + "        0 4711 1";
  }
}
