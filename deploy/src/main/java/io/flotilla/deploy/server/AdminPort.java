package io.flotilla.deploy.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.Tls;
import io.flotilla.deploy.page.ClusterPage;
import io.flotilla.deploy.page.HealthRoutes;
import io.flotilla.deploy.page.HostCheck;
import io.flotilla.deploy.page.Responses;
import io.prometheus.metrics.exporter.httpserver.MetricsHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/** The admin port: metrics, health and the page of the cluster over HTTP. Any thread. */
final class AdminPort implements AutoCloseable {
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int NOT_NOW = 503;
  private static final int BACKLOG = 64;

  /**
   * An incomplete request holds a thread until it times out. With a small pool, a few such requests
   * would block metrics and health probes.
   */
  private static final int THREADS_MAX = 32;

  private static final String REQUEST_SECONDS_MAX = "5";
  private static final String RESPONSE_SECONDS_MAX = "30";

  private final HttpServer server;
  private final ExecutorService threads;
  private final ClusterPage page;
  private final HealthRoutes routes;

  private AdminPort(
      HttpServer server, ExecutorService threads, ClusterPage page, HealthRoutes routes) {
    this.server = server;
    this.threads = threads;
    this.page = page;
    this.routes = routes;
  }

  /**
   * Opens the port.
   *
   * @param health evaluated for each probe
   * @param endpoint the client port that the page queries
   * @param hosts names of this node, for {@link HostCheck}
   * @param tls if required, every route but the probes needs a client certificate
   * @throws IOException with one line for the operator
   */
  static AdminPort open(
      HostPort address,
      PrometheusRegistry registry,
      Health health,
      String endpoint,
      List<String> hosts,
      Tls tls)
      throws IOException {
    // The JDK reads these once, for its first HTTP server. By default it waits forever.
    System.setProperty("sun.net.httpserver.maxReqTime", REQUEST_SECONDS_MAX);
    System.setProperty("sun.net.httpserver.maxRspTime", RESPONSE_SECONDS_MAX);
    AdminTls guard = new AdminTls(tls);
    HttpServer server;
    try {
      server = guard.listen(new InetSocketAddress(address.host(), address.port()), BACKLOG);
    } catch (IOException taken) {
      throw new IOException("cannot listen on " + address + ": " + taken.getMessage(), taken);
    }
    ExecutorService threads = threads();
    server.setExecutor(threads);
    server.createContext("/metrics", new MetricsHandler(registry)).getFilters().add(guard);
    server.createContext("/livez", exchange -> answer(exchange, "/livez", health.alive()));
    server.createContext("/readyz", exchange -> answer(exchange, "/readyz", health.ready()));
    ClusterPage page = new ClusterPage(endpoint, tls, threads);
    // Probes and Prometheus may come by any name.
    server.createContext("/", page).getFilters().addAll(List.of(guard, new HostCheck(hosts)));
    HealthRoutes routes = new HealthRoutes(endpoint, tls, threads);
    for (String path : HealthRoutes.PATHS) {
      server.createContext(path, routes).getFilters().addAll(List.of(guard, new HostCheck(hosts)));
    }
    server.start();
    return new AdminPort(server, threads, page, routes);
  }

  @Override
  public void close() {
    server.stop(0);
    page.close();
    routes.close();
    threads.shutdownNow();
  }

  private static void answer(HttpExchange exchange, String path, Supplier<String> problem)
      throws IOException {
    String found = problem.get();
    if (!exchange.getRequestURI().getPath().equals(path)) {
      Responses.line(exchange, NOT_FOUND, "not found");
    } else {
      Responses.line(exchange, found.isEmpty() ? OK : NOT_NOW, found.isEmpty() ? "ok" : found);
    }
  }

  private static ExecutorService threads() {
    ThreadPoolExecutor threads = Workers.bounded("flotilla-admin", THREADS_MAX, BACKLOG);
    threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
    return threads;
  }

  /** Each supplier returns the current problem, or an empty string if there is none. */
  record Health(Supplier<String> alive, Supplier<String> ready) {}
}
