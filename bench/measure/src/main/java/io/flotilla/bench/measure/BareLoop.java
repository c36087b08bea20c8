package io.flotilla.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * A server process that stores nothing. It answers whatever it reads with a value, on one thread.
 * This is the least that a JVM pays for a call of a small client.
 */
final class BareLoop {
  private static final int ANSWER_BYTES = 128;
  private static final int BACKLOG = 4_096;

  private final ByteBuffer request = ByteBuffer.allocateDirect(4 << 10);
  private final ByteBuffer answer = ByteBuffer.allocateDirect(ANSWER_BYTES);

  private BareLoop() {}

  /** Serves the port of its only argument until it is killed. */
  public static void main(String[] arguments) throws IOException {
    try (Selector selector = Selector.open();
        ServerSocketChannel port = ServerSocketChannel.open()) {
      port.bind(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
          BACKLOG);
      port.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      BareLoop loop = new BareLoop();
      while (port.isOpen()) {
        selector.select(loop::serve);
      }
    }
  }

  private void serve(SelectionKey key) {
    try {
      if (key.channel() instanceof ServerSocketChannel port) {
        SocketChannel caller = port.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
        caller.configureBlocking(false).register(key.selector(), SelectionKey.OP_READ);
      } else if (key.channel() instanceof SocketChannel caller) {
        if (caller.read(request.clear()) < 0) {
          caller.close();
        } else {
          caller.write(answer.clear());
        }
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
