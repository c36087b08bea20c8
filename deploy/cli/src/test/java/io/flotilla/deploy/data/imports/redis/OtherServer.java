package io.flotilla.deploy.data.imports.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.RedisInputStream;

/** Stands before a real Redis, and changes some of its replies to those of another server. */
final class OtherServer implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /**
   * @param replies takes a request with spaces between its words, and a way to get the real reply
   */
  OtherServer(int port, BiFunction<String, Supplier<Object>, Object> replies) throws IOException {
    threads.submit(() -> {
      while (true) {
        Socket client = listener.accept();
        threads.submit(() -> serve(client, port, replies));
      }
    });
  }

  private static Void serve(
      Socket client, int port, BiFunction<String, Supplier<Object>, Object> replies)
      throws IOException {
    try (client;
        Connection real = RealRedis.connect(port)) {
      client.setTcpNoDelay(true);
      RedisInputStream in = new RedisInputStream(client.getInputStream());
      while (true) {
        String request = requestOf(in);
        String reply;
        try {
          reply = encoded(replies.apply(request, () -> RealRedis.call(real, request)));
        } catch (JedisDataException error) {
          reply = "-" + error.getMessage() + "\r\n";
        }
        client.getOutputStream().write(reply.getBytes(ISO_8859_1));
      }
    }
  }

  private static String requestOf(RedisInputStream in) throws IOException {
    StringJoiner words = new StringJoiner(" ");
    for (int left = Integer.parseInt(in.readLine().substring(1)); left > 0; left--) {
      byte[] line = new byte[Integer.parseInt(in.readLine().substring(1)) + 2];
      ByteStreams.readFully(in, line);
      words.add(new String(line, 0, line.length - 2, ISO_8859_1));
    }
    return words.toString();
  }

  private static String encoded(Object reply) {
    if (reply instanceof List<?> items) {
      return "*"
          + items.size()
          + "\r\n"
          + items.stream().map(OtherServer::encoded).collect(Collectors.joining());
    }
    return reply instanceof String text
        ? "$" + text.length() + "\r\n" + text + "\r\n"
        : ":" + reply + "\r\n";
  }

  String url() {
    return "redis://127.0.0.1:" + listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdown();
  }
}
