package io.flotilla.bench.measure;

import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Target;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A cluster of one server with the default settings. It ends with its site. */
final class SoloNode implements DiskStore {
  static final int HEAP_MIB = 2_048;

  private static final int GROUPS = 12;

  private final Site site;
  private final String name;
  private final Release release;
  private final Path home;
  private final int base = Site.freeBase(0, 1, 2);
  private final String address = Site.HOST + ":" + base;
  private Optional<Process> server = Optional.empty();
  private Optional<Target> client = Optional.empty();
  private int starts;

  SoloNode(Site site, String name, Release release) throws IOException {
    this.site = site;
    this.name = name;
    this.release = release;
    this.home = site.directory(name);
    Files.write(
        home.resolve("node.yaml"),
        List.of(
            "node:",
            "  id: 1",
            "  dir: " + directory(),
            "listen:",
            "  client: " + address,
            "  admin: " + Site.HOST + ":" + (base + 1),
            "  peer: " + Site.HOST + ":" + (base + 2),
            "controllers: [1=" + address + "]"));
  }

  @Override
  public Path directory() {
    return home.resolve("data").toAbsolutePath();
  }

  @Override
  public long pid() {
    return server.orElseThrow().pid();
  }

  @Override
  public Target client() {
    return client.orElseThrow();
  }

  @Override
  public void start() throws Exception {
    launch(HEAP_MIB);
    awaitService();
  }

  /** Its client port. */
  String address() {
    return address;
  }

  /** Starts the process, and does not wait for it. */
  void launch(int heapMib) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder(
            release.command().toString(), "server", "--config=" + home.resolve("node.yaml"));
    command.environment().merge("JDK_JAVA_OPTIONS", " -Xmx" + heapMib + "m", String::concat);
    server = Optional.of(site.start("flotilla-" + name + "-" + ++starts, command));
  }

  void awaitService() throws Exception {
    site.await("the server listens", () -> Site.isListening(base));
    ClientConfig config = ClientConfig.of(List.of(address));
    if (starts == 1) {
      site.run(
          "init", "" + release.command(), "init", "--controllers=1=" + address, "--replicas=1");
      try (FlotillaClient admin = FlotillaClient.connect(config)) {
        site.await("the groups have their shards", () -> hasShards(admin));
      }
    }
    site.await("the server is ready", this::isReady);
    client = Optional.of(site.own(new Crowd(1, Protocol.LIBRARY, config)).targets().get(0));
    client().get(Documents.key(0)).join();
  }

  @Override
  public void stop() throws InterruptedException {
    site.kill(server.orElseThrow());
  }

  private static boolean hasShards(FlotillaClient client) {
    var map = client.admin().query(-1).join();
    return map.groups().size() >= GROUPS
        && map.shards().stream()
            .allMatch(shard -> shard.owner() != 0 && shard.owner() == shard.target());
  }

  private boolean isReady() {
    try {
      URI probe = URI.create("http://" + Site.HOST + ":" + (base + 1) + "/readyz");
      return ((HttpURLConnection) probe.toURL().openConnection()).getResponseCode()
          == HttpURLConnection.HTTP_OK;
    } catch (IOException notYet) {
      return false;
    }
  }
}
