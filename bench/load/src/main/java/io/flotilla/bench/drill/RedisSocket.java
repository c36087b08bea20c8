package io.flotilla.bench.drill;

import io.flotilla.base.rpc.HostPort;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A blocking connection to a Redis port. It never repeats a command. One thread. */
final class RedisSocket implements AutoCloseable {
  /** Far above a node's own deadline, so that only a node that is gone leaves a command open. */
  private static final int TIMEOUT_MILLIS = 60_000;

  /**
   * A reply.
   *
   * @param type its first byte, or an underscore for nil
   */
  record Answer(char type, String text, List<Answer> items) {
    boolean isError() {
      return type == '-';
    }

    boolean hasCode(String code) {
      return isError() && text.startsWith(code + " ");
    }
  }

  private final Socket socket = new Socket();
  private final InputStream in;

  RedisSocket(String address) throws IOException {
    HostPort to = HostPort.parse(address);
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress(to.host(), to.port()), TIMEOUT_MILLIS);
      in = new BufferedInputStream(socket.getInputStream());
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }

  /** Sends inline commands as one pipeline, and returns their replies. */
  List<Answer> call(List<String> commands) throws IOException {
    socket
        .getOutputStream()
        .write((String.join("\r\n", commands) + "\r\n").getBytes(StandardCharsets.UTF_8));
    return answers(commands.size());
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException broken) {
      // Nothing is lost with a connection that has failed already.
      return;
    }
  }

  private List<Answer> answers(int count) throws IOException {
    List<Answer> answers = new ArrayList<>();
    while (answers.size() < count) {
      answers.add(answer());
    }
    return answers;
  }

  /** The drill's values have no line ends. */
  private Answer answer() throws IOException {
    String line = line();
    char type = line.charAt(0);
    String rest = line.substring(1);
    if (type != '$' && type != '*') {
      return new Answer(type, rest, List.of());
    } else if (rest.equals("-1")) {
      return new Answer('_', "", List.of());
    }
    return type == '$'
        ? new Answer(type, line(), List.of())
        : new Answer(type, "", answers(Integer.parseInt(rest)));
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection was closed");
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }
}
