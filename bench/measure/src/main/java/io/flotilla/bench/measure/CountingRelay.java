package io.flotilla.bench.measure;

import io.flotilla.base.rpc.HostPort;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

/** Carries connections to local ports, counts their bytes, and can delay them. Any thread. */
final class CountingRelay implements Closeable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int BACKLOG = 64;
  private static final String END_OF_HEAD = "\r\n\r\n";

  private final Function<String, Duration> roundTrips;
  private final List<ServerSocket> ports = new CopyOnWriteArrayList<>();
  private final Map<String, String> entrances = new ConcurrentHashMap<>();
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();
  private final String proxy;

  private interface Handler {
    void serve(Socket caller) throws IOException, InterruptedException;
  }

  /** A relay that adds a round trip to each target. */
  CountingRelay(Function<String, Duration> roundTrips) {
    this.roundTrips = roundTrips;
    this.proxy = listen(this::tunnel);
  }

  /** Makes a {@code flotilla} command connect through this relay. */
  ProcessBuilder carry(ProcessBuilder command) {
    command.environment().merge("JDK_JAVA_OPTIONS", " -Dflotilla.relay=" + proxy, String::concat);
    return command;
  }

  /** An address that leads to {@code target}, for a caller that cannot use a proxy. */
  String entranceTo(String target) {
    return entrances.computeIfAbsent(target, to -> listen(caller -> connect(caller, to, "")));
  }

  long bytesOf(Predicate<String> targets) {
    return bytes.entrySet().stream()
        .filter(each -> targets.test(each.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket port : ports) {
      port.close();
    }
  }

  private String listen(Handler handler) {
    try {
      ServerSocket port = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
      ports.add(port);
      inBackground(() -> accept(port, handler));
      return ProcessScope.HOST + ":" + port.getLocalPort();
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  private static void accept(ServerSocket port, Handler handler) throws IOException {
    while (!port.isClosed()) {
      Socket caller = port.accept();
      inBackground(() -> {
        try (caller) {
          handler.serve(caller);
        }
      });
    }
  }

  /** Reads {@code CONNECT host:port HTTP/1.1} and its headers, but no byte after them. */
  private void tunnel(Socket caller) throws IOException, InterruptedException {
    DataInputStream in = new DataInputStream(caller.getInputStream());
    StringBuilder head = new StringBuilder();
    while (head.indexOf(END_OF_HEAD) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    connect(caller, head.toString().split(" ", 3)[1], "HTTP/1.1 200 Connected" + END_OF_HEAD);
  }

  private void connect(Socket caller, String target, String answer)
      throws IOException, InterruptedException {
    // The handshake of TCP takes a round trip too.
    Thread.sleep(roundTrips.apply(target).toMillis());
    int port = HostPort.parse(target).port();
    try (Socket called = new Socket(InetAddress.getLoopbackAddress(), port)) {
      caller.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
      inBackground(() -> pump(called, caller, target));
      pump(caller, called, target);
    }
  }

  private void pump(Socket source, Socket sink, String target) throws IOException {
    try (sink;
        DelayedStream out =
            new DelayedStream(sink.getOutputStream(), roundTrips.apply(target).dividedBy(2))) {
      sink.setTcpNoDelay(true);
      InputStream in = source.getInputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        bytes.merge(target, (long) read, Long::sum);
        out.write(buffer, read);
      }
    }
  }

  /** Each task ends with the failure of a closed socket, so nobody asks for its result. */
  private static void inBackground(Driver.Event task) {
    var _ = Driver.start("relay", task);
  }
}
