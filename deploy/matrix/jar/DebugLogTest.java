import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.flotilla.client.FlotillaClient;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** The headers of a request hold the password or token, and its data the keys and values. */
class DebugLogTest {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  private static final int DATA = 0;

  private final List<String> lines = new CopyOnWriteArrayList<>();

  @Test
  void noLevelShowsAFrame() throws IOException {
    Logger flotilla = Logger.getLogger("io.flotilla");
    Handler collector = new Collector();
    flotilla.addHandler(collector);
    flotilla.setLevel(Level.ALL);
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      node.setSoTimeout(60_000);
      FlotillaClient client = FlotillaClient.connect("127.0.0.1:" + node.getLocalPort());
      try (client;
          Socket socket = node.accept()) {
        awaitRequest(socket);
      }
    } finally {
      flotilla.setLevel(null);
      flotilla.removeHandler(collector);
    }

    assertFalse(lines.isEmpty());
    assertEquals(
        List.of(),
        lines.stream().filter(line -> line.matches("(?s).*BOUND (HEADERS|DATA).*")).toList());
  }

  private static void awaitRequest(Socket socket) throws IOException {
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(EMPTY_SETTINGS);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    assertEquals(PREFACE, new String(in.readNBytes(PREFACE.length()), ISO_8859_1));
    int lengthAndType;
    do {
      lengthAndType = in.readInt();
      // The flags and the stream's id come before the payload.
      in.skipNBytes(5 + (lengthAndType >>> 8));
    } while ((lengthAndType & 0xFF) != DATA);
  }

  private final class Collector extends Handler {
    @Override
    public void publish(LogRecord line) {
      lines.add(String.valueOf(line.getMessage()));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
