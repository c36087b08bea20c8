package io.flotilla.deploy.data.imports.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import redis.clients.jedis.Connection;

/** A {@code redis-server} from the PATH. Without one, the test is skipped. */
final class RealRedis implements AutoCloseable {
  final int port;
  final Connection connection;
  private final Process process;

  RealRedis(Path directory, String options) throws IOException {
    this(directory, freePort(), "redis-server --bind 127.0.0.1 --port 6390 --save '' " + options);
  }

  /** Runs a line of the shell, in which 6390 stands for the port. */
  RealRedis(Path directory, int port, String line) throws IOException {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v redis-server").start().getInputStream().read()
            > 0,
        "needs redis-server on the PATH");
    this.port = port;
    this.process =
        new ProcessBuilder("sh", "-c", "exec " + line.replace("--port 6390", "--port " + port))
            .directory(Files.createDirectories(directory).toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(process.inputReader().lines().anyMatch(said -> said.contains("Ready to accept")))
        .as(line)
        .isTrue();
    this.connection = connect(port);
  }

  static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  static Connection connect(int port) {
    Connection connection = new Connection("127.0.0.1", port);
    connection.connect();
    connection.setSoTimeout(60_000);
    return connection;
  }

  /** Sends the words of a line, and then further ones. Each character is a byte. */
  static Object call(Connection to, String line, String... more) {
    byte[][] words =
        Stream.concat(Stream.of(line.split(" ")), Stream.of(more))
            .map(word -> word.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    to.sendCommand(() -> words[0], Arrays.copyOfRange(words, 1, words.length));
    return textOf(to.getOne());
  }

  Object call(String line, String... more) {
    return call(connection, line, more);
  }

  /** Runs a command for each i from 1, with arguments in Lua. */
  void repeat(int times, String arguments) {
    call("EVAL", "for i = 1, " + times + " do redis.call(" + arguments + ") end", "0");
  }

  private static Object textOf(Object reply) {
    if (reply instanceof List<?> items) {
      return items.stream().map(RealRedis::textOf).toList();
    }
    return reply instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : reply;
  }

  String url() {
    return "redis://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    connection.close();
    process.destroyForcibly().onExit().join();
  }
}
