package io.flotilla.deploy.page;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The page of a cluster, its two files, and {@code /api/status}, {@code nodes}, {@code moves} and
 * {@code map}.
 *
 * <p>The cluster is asked through a client port, as anybody asks it: a page cannot do to a node
 * what a client could not. The client is made when somebody looks for the first time. While an
 * answer is on its way no thread of the port is held, so that probes of health are never kept
 * waiting by it. Any thread.
 */
public final class ClusterPage implements HttpHandler, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final String HTML = "text/html; charset=utf-8";
  private static final String JSON = "application/json";
  private static final String PLAIN = "text/plain; charset=utf-8";
  private static final List<String> METHODS = List.of("GET", "HEAD");
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int NOT_ALLOWED = 405;
  private static final int NOT_NOW = 503;

  /** What the page may load: itself. Names in it come from whoever runs nodes. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:";

  private static final Map<String, StaticFile> FILES =
      Map.of(
          "/", new StaticFile("page.html", HTML),
          "/page.css", new StaticFile("page.css", "text/css; charset=utf-8"),
          "/page.js", new StaticFile("page.js", "text/javascript; charset=utf-8"));

  private final String endpoint;
  private final Executor threads;
  private final Answers answers = new Answers();
  private Optional<FlotillaClient> client = Optional.empty();
  private boolean isClosed;

  /**
   * @param endpoint the client port to ask, {@code host:port}
   * @param threads answer browsers
   */
  public ClusterPage(String endpoint, Executor threads) {
    this.endpoint = endpoint;
    this.threads = threads;
  }

  private record StaticFile(String name, String type) {
    byte[] read() throws IOException {
      try (InputStream in = ClusterPage.class.getResourceAsStream(name)) {
        if (in == null) {
          throw new IOException(name + " is missing from the distribution");
        }
        return in.readAllBytes();
      }
    }
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    Optional<StaticFile> file = Optional.ofNullable(FILES.get(path));
    Optional<Question> question = Question.at(path);
    if (file.isEmpty() && question.isEmpty()) {
      respond(exchange, NOT_FOUND, PLAIN, text("not found\n"));
    } else if (!METHODS.contains(exchange.getRequestMethod())) {
      exchange.getResponseHeaders().set("Allow", String.join(", ", METHODS));
      respond(exchange, NOT_ALLOWED, PLAIN, text("only GET and HEAD\n"));
    } else if (file.isPresent()) {
      respond(exchange, OK, file.get().type(), file.get().read());
    } else {
      answer(exchange, question.get());
    }
  }

  /** Ends the client; who still waits is told that there is no answer. */
  @Override
  public void close() {
    Optional<FlotillaClient> last;
    synchronized (this) {
      isClosed = true;
      last = client;
      client = Optional.empty();
    }
    last.ifPresent(FlotillaClient::close);
  }

  private void answer(HttpExchange exchange, Question question) throws IOException {
    Optional<FlotillaClient> asking = client();
    if (asking.isEmpty()) {
      respond(exchange, NOT_NOW, PLAIN, text("this node is stopping\n"));
      return;
    }
    answers
        .to(question, asking.get().admin(), System.nanoTime())
        .whenComplete(
            (json, failure) -> threads.execute(() -> answer(exchange, Optional.ofNullable(json))));
  }

  private static void answer(HttpExchange exchange, Optional<byte[]> json) {
    try {
      if (json.isPresent()) {
        respond(exchange, OK, JSON, json.get());
      } else {
        respond(exchange, NOT_NOW, PLAIN, text("the controller does not answer\n"));
      }
    } catch (IOException gone) {
      exchange.close(); // Whoever asked has left.
    }
  }

  private synchronized Optional<FlotillaClient> client() {
    if (client.isEmpty() && !isClosed) {
      ClientConfig config = ClientConfig.of(List.of(endpoint)).withDeadline(PATIENCE);
      client = Optional.of(FlotillaClient.connect(config));
    }
    return client;
  }

  private static byte[] text(String line) {
    return line.getBytes(StandardCharsets.UTF_8);
  }

  private static void respond(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
    Responses.send(exchange, status, type, body);
  }
}
