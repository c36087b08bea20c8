package io.flotilla.base.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.frames.FramedServer;
import io.flotilla.base.rpc.Wire;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sockets under a {@link GrpcWire}, seen by a proxy between sender and receiver. */
final class WireConnectionTest {
  private static final ByteString FRAME = ByteString.copyFromUtf8("frame");
  private static final int WAIT_SECONDS = 30;

  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final NetworkLoop loop = new NetworkLoop("loop", fatal::add);
  private final Semaphore frames = new Semaphore(0);
  private final Semaphore downs = new Semaphore(0);
  private GrpcWire wire;
  private ServerSocket proxy;
  private String address;

  @BeforeEach
  void open() throws IOException {
    wire = GrpcWire.open("127.0.0.1", 0, WireLimits.DEFAULT, loop, fatal::add);
    wire.listen(
        new Wire.Listener() {
          @Override
          public void onFrame(ByteString frame, Runnable taken) {
            frames.release();
            taken.run();
          }

          @Override
          public void onDown(String down) {
            downs.release();
          }
        });
    proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    proxy.setSoTimeout(WAIT_SECONDS * 1_000);
    address = "127.0.0.1:" + proxy.getLocalPort();
  }

  @AfterEach
  void close() throws IOException {
    wire.close();
    loop.close();
    proxy.close();
    assertThat(fatal).isEmpty();
  }

  @Test
  void aLinkBetweenTwoWiresNeedsNoGrpc() throws Exception {
    do {
      wire.send(wire.address(), FRAME);
    } while (!frames.tryAcquire(100, TimeUnit.MILLISECONDS));

    assertThat(wire.framedConnections()).isOne();
  }

  @Test
  void reconnectOpensAnotherSocket() throws Exception {
    List<Socket> sockets = new CopyOnWriteArrayList<>();
    Thread acceptor = new Thread(() -> forwardAll(sockets));
    acceptor.setDaemon(true);
    acceptor.start();
    awaitFrame();
    int before = sockets.size();

    wire.reconnect(address);

    for (int tries = 0; sockets.size() == before; tries++) {
      assertThat(tries).isLessThan(20);
      awaitFrame();
    }
    awaitFrame();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** The first connection asks for frames. When it stays silent, gRPC opens the second. */
  @Test
  @Tag("process")
  void aSlowConnectionSurvivesReconnectsAndTheEndOfItsFirstStream() throws Exception {
    wire.send(address, FRAME);
    try (Socket silent = proxy.accept();
        Socket second = proxy.accept();
        Socket port = peerPort()) {
      wire.reconnect(address);
      assertThat(downs.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
      wire.reconnect(address);
      assertThat(silent.getInputStream().readAllBytes())
          .isEqualTo(FramedServer.HELLO.toByteArray());

      awaitFrameThrough(second, port);
    }
  }

  @Test
  @Tag("process")
  void thePeerPortWaitsForASenderThatIsSlowToShakeHands() throws Exception {
    try (Socket port = peerPort()) {
      // The port sends a keepalive after 10 s, and the read then waits as long again.
      port.setSoTimeout(11_000);

      assertThatThrownBy(() -> port.getInputStream().transferTo(OutputStream.nullOutputStream()))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  private Socket peerPort() throws IOException {
    String own = wire.address();
    return new Socket(
        InetAddress.getLoopbackAddress(), Integer.parseInt(own.substring(own.indexOf(':') + 1)));
  }

  private void awaitFrameThrough(Socket sender, Socket port) throws InterruptedException {
    copy(sender, port);
    copy(port, sender);
    awaitFrame();
  }

  /** On a slow machine, a probe may open one more connection. */
  private void forwardAll(List<Socket> sockets) {
    try {
      while (true) {
        Socket sender = proxy.accept();
        Socket port = peerPort();
        sockets.addAll(List.of(sender, port));
        copy(sender, port);
        copy(port, sender);
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private void awaitFrame() throws InterruptedException {
    frames.drainPermits();
    for (int tries = 0; !frames.tryAcquire(100, TimeUnit.MILLISECONDS); tries++) {
      assertThat(tries).isLessThan(10 * WAIT_SECONDS);
      wire.send(address, FRAME);
    }
  }

  private static void copy(Socket from, Socket to) {
    Thread copier =
        new Thread(() -> {
          try {
            from.getInputStream().transferTo(to.getOutputStream());
          } catch (IOException closed) {
            // The test is over.
          }
        });
    copier.setDaemon(true);
    copier.start();
  }
}
