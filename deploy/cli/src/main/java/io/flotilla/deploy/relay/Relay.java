package io.flotilla.deploy.relay;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Proxies all connections between servers, and can partition them.
 *
 * <p>Each server uses its own port of this class as its HTTP proxy. The port identifies the caller
 * and the CONNECT request the callee, so the servers' addresses and configuration do not change. A
 * cut holds bytes back, as TCP retransmission would. Connections are neither refused nor closed, so
 * the servers must detect it by their timeouts. Thread-safe.
 */
public final class Relay implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int HEAD_BYTES_MAX = 8 << 10;
  private static final byte[] CONNECTED =
      "HTTP/1.1 200 Connected\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);

  private final Map<Integer, Integer> nodeOfPort = new TreeMap<>();
  private final Map<Integer, ServerSocket> proxies = new TreeMap<>();
  private final Map<Socket, Boolean> open = new ConcurrentHashMap<>();
  private final AtomicInteger carried = new AtomicInteger();
  private final Partitions partitions = new Partitions();

  /**
   * Opens a proxy port for each node.
   *
   * @param nodeOfPort the node of each local port of the cluster
   */
  public Relay(Map<Integer, Integer> nodeOfPort) throws IOException {
    this.nodeOfPort.putAll(nodeOfPort);
    for (int node : nodeOfPort.values()) {
      if (!proxies.containsKey(node)) {
        ServerSocket proxy = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        proxies.put(node, proxy);
        run("flotilla-relay-" + node, () -> accept(node, proxy));
      }
    }
  }

  /** The JVM options that route {@code node} through the relay. */
  public List<String> options(int node) {
    ServerSocket proxy = proxies.get(node);
    int port = proxy == null ? 0 : proxy.getLocalPort();
    return List.of("-Dflotilla.relay=127.0.0.1:" + port);
  }

  /** How many connections between nodes have passed here. */
  public int carried() {
    return carried.get();
  }

  /** From now on nothing that {@code from} sends arrives at {@code to}. */
  public void cut(int from, int to) {
    partitions.add(from, to);
  }

  /** Removes all cuts. */
  public void heal() {
    partitions.clear();
  }

  /** Closes every connection immediately. */
  public void hangUp() {
    List.copyOf(open.keySet()).forEach(this::hangUp);
  }

  @Override
  public void close() throws IOException {
    heal();
    for (ServerSocket proxy : proxies.values()) {
      proxy.close();
    }
    hangUp();
  }

  private void accept(int node, ServerSocket proxy) {
    while (!proxy.isClosed()) {
      try {
        Socket caller = proxy.accept();
        open.put(caller, true);
        run("flotilla-relay-" + node + "-call", () -> connect(node, caller));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void connect(int from, Socket caller) {
    try {
      int port = portOf(head(caller.getInputStream()));
      Integer to = nodeOfPort.get(port);
      if (to == null) {
        hangUp(caller);
        return;
      }
      // A handshake needs both directions.
      partitions.await(from, to);
      partitions.await(to, from);
      Socket called = new Socket(InetAddress.getLoopbackAddress(), port);
      open.put(called, true);
      caller.setTcpNoDelay(true);
      called.setTcpNoDelay(true);
      caller.getOutputStream().write(CONNECTED);
      carried.incrementAndGet();
      run("flotilla-relay-" + from + "-" + to, () -> pump(caller, called, from, to));
      pump(called, caller, to, from);
    } catch (IOException | NumberFormatException refused) {
      hangUp(caller);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      hangUp(caller);
    }
  }

  private void pump(Socket source, Socket sink, int from, int to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = source.getInputStream();
      OutputStream out = sink.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        partitions.await(from, to);
        out.write(buffer, 0, read);
      }
      partitions.await(from, to);
    } catch (IOException closed) {
      // One side has closed, so close the other.
      hangUp(source);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    hangUp(source);
    hangUp(sink);
  }

  private void hangUp(Socket socket) {
    open.remove(socket);
    try {
      socket.close();
    } catch (IOException closed) {
      open.remove(socket);
    }
  }

  /** Reads the CONNECT header byte by byte, so as not to consume tunnelled data. */
  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.length() < HEAD_BYTES_MAX && head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("the caller hung up");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  /** The port of {@code CONNECT host:port HTTP/1.1}. */
  private static int portOf(String head) throws IOException {
    String[] words = head.split(" ", 3);
    if (words.length < 3 || !words[0].equals("CONNECT")) {
      throw new IOException("not a CONNECT");
    }
    return Integer.parseInt(words[1].substring(words[1].lastIndexOf(':') + 1));
  }

  private static void run(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }
}
