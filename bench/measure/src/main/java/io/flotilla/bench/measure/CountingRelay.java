package io.flotilla.bench.measure;

import io.flotilla.base.rpc.HostPort;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Carries the connections of a process to local ports, and counts their bytes. Any thread. */
final class CountingRelay implements Closeable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int BACKLOG = 64;
  private static final String END_OF_HEAD = "\r\n\r\n";

  private final ServerSocket proxy;
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();

  CountingRelay() throws IOException {
    proxy = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    inBackground(this::accept);
  }

  /** Makes a {@code flotilla} command connect through this relay. */
  ProcessBuilder carry(ProcessBuilder command) {
    String option = " -Dflotilla.relay=" + Site.HOST + ":" + proxy.getLocalPort();
    command.environment().merge("JDK_JAVA_OPTIONS", option, String::concat);
    return command;
  }

  /** The bytes that have gone to the nodes of a cluster or come from them. */
  long bytesOf(Servers cluster) {
    return cluster.config.endpoints().stream().mapToLong(to -> bytes.getOrDefault(to, 0L)).sum();
  }

  @Override
  public void close() throws IOException {
    proxy.close();
  }

  private void accept() throws IOException {
    while (!proxy.isClosed()) {
      Socket caller = proxy.accept();
      inBackground(() -> connect(caller));
    }
  }

  private void connect(Socket caller) throws IOException {
    try (caller) {
      String target = targetOf(new DataInputStream(caller.getInputStream()));
      try (Socket called = new Socket(proxy.getInetAddress(), HostPort.parse(target).port())) {
        String answer = "HTTP/1.1 200 Connected" + END_OF_HEAD;
        caller.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
        inBackground(() -> pump(called, caller, target));
        pump(caller, called, target);
      }
    }
  }

  /** Reads {@code CONNECT host:port HTTP/1.1} and its headers, but no byte after them. */
  private static String targetOf(DataInputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf(END_OF_HEAD) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    return head.toString().split(" ", 3)[1];
  }

  private void pump(Socket source, Socket sink, String target) throws IOException {
    try (sink) {
      sink.setTcpNoDelay(true);
      InputStream in = source.getInputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        bytes.merge(target, (long) read, Long::sum);
        sink.getOutputStream().write(buffer, 0, read);
      }
    }
  }

  /** Each task ends with the failure of a closed socket, so nobody asks for its result. */
  private static void inBackground(Driver.Event task) {
    var unused = Driver.start("relay", task);
  }
}
