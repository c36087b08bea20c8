package io.flotilla.deploy.server;

import io.flotilla.base.text.Reasons;
import io.flotilla.internal.v1.ReloadSettingsResponse;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix domain socket behind {@code systemctl reload}. To connect is to ask for a reload, and
 * the server writes one response. Only the server's user and root may connect.
 *
 * <p>SIGHUP would be simpler, but it has no answer, and it stops a server of an older release. The
 * client port would need an address and a certificate from the very file that has been edited.
 */
public final class ReloadSocket {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadSocket.class);
  private static final long ANSWER_SECONDS_MAX = 60;
  private static final long PAUSE_MILLIS = 1_000;

  private ReloadSocket() {}

  /**
   * Answers at {@code path} until the process ends. The path must not exist yet: systemd empties
   * the unit's runtime directory for each start. A failure is only logged, because the nodes can
   * serve.
   */
  public static void listen(String path, SettingsReload reload) {
    try {
      ServerSocketChannel socket = open(Path.of(path));
      Thread thread = new Thread(() -> serve(socket, reload), "flotilla-reload");
      thread.setDaemon(true);
      thread.start();
    } catch (IOException | InvalidPathException | UnsupportedOperationException failure) {
      LOG.warn("cannot listen for reloads at {}: {}", path, Reasons.of(failure));
    }
  }

  /**
   * Asks the server at {@code path} for a reload.
   *
   * @return empty if the server has got the request, but has not answered
   * @throws IOException if no server has got it
   */
  public static Optional<ReloadSettingsResponse> ask(Path path) throws IOException {
    try (SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      // A read from a channel has no timeout, but ends when the channel closes.
      FutureTask<Optional<ReloadSettingsResponse>> answer =
          new FutureTask<>(() ->
              Optional.ofNullable(
                  ReloadSettingsResponse.parseDelimitedFrom(Channels.newInputStream(server))));
      new Thread(answer, "flotilla-reload").start();
      return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException silent) {
      return Optional.empty();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static ServerSocketChannel open(Path path) throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      socket.bind(UnixDomainSocketAddress.of(path));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      return socket;
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
  }

  private static void serve(ServerSocketChannel socket, SettingsReload reload) {
    try {
      while (socket.isOpen()) {
        try (SocketChannel caller = socket.accept()) {
          reload.run().writeDelimitedTo(Channels.newOutputStream(caller));
        } catch (IOException | RuntimeException failure) {
          LOG.warn("cannot answer a request for a reload: {}", Reasons.of(failure));
          // A lack of file descriptors would fail again at once.
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
