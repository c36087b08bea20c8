package io.flotilla.bench.measure;

import io.flotilla.bench.stats.Verdict;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a part works with. One thread runs the parts, and any thread may close it. */
final class Testbed implements AutoCloseable {
  private static final int SMOKE_DIVISOR = 20;
  private static final int PUT_WARM_SECONDS_MAX = 36;
  private static final int GET_WARM_SECONDS_MAX = 9;

  final Path root;

  /** What a comparison of two builds has found. It decides the exit code. */
  Verdict verdict = Verdict.NOT_SLOWER;

  /** Holds the servers' data too, because a temporary directory may be in memory. */
  final Path work;

  final Path logs;
  final Options options;
  final Driver driver;
  final Release release;

  private final ProcessScope shared;
  private final ProcessScope own;
  private final Map<Setup, Servers> clusters = new HashMap<>();
  private final Set<Servers> warm = new HashSet<>();
  private final Set<String> versions = new LinkedHashSet<>();
  private volatile boolean isClosed;

  Testbed(Path root, Options options) {
    this.root = root;
    this.work = root.resolve("bench/measure/target");
    this.logs = work.resolve("logs");
    this.options = options;
    this.driver = new Driver(seconds(1), options.longer);
    this.release = Release.in(root);
    String data = "data-" + ProcessHandle.current().pid();
    this.shared = new ProcessScope(work.resolve(data + "-shared"), logs);
    this.own = new ProcessScope(work.resolve(data), logs);
  }

  /** Runs a part, and ends all that it started apart from the clusters that parts share. */
  Section run(Part part) throws Exception {
    Section section = new Section(part.toString());
    try {
      versions.clear();
      String commit = own.output("git", "-C", root.toString(), "log", "-1", "--format=%h");
      uses(
          "Flotilla "
              + release.version(own)
              + (commit.matches("\\p{XDigit}+") ? " (commit " + commit + ")" : ""));
      part.measure(this, section);
      section.sign(options.changed(), versions, driver.takeRemarks());
      return section;
    } catch (Exception failure) {
      driver.takeRemarks();
      discardClusters();
      throw failure;
    } finally {
      own.clear();
    }
  }

  /** Whatever is started here ends with the part. */
  ProcessScope scope() {
    return own;
  }

  /** Starts a cluster that ends with the part. */
  Servers start(Setup setup) throws Exception {
    return new Servers(own, release, setup);
  }

  /** The warm cluster with the default settings, which most parts share. */
  Servers cluster() throws Exception {
    return cluster(Setup.PLAIN);
  }

  /** A cluster that parts share, so that it is warmed up only once. */
  Servers cluster(Setup setup) throws Exception {
    Servers servers = coldCluster(setup);
    if (warm.add(servers)) {
      warm(servers.store());
    }
    return servers;
  }

  /** The same, which is not warmed up if it is new. */
  Servers coldCluster(Setup setup) throws Exception {
    Servers servers = clusters.get(setup);
    if (servers == null) {
      servers = new Servers(shared, release, setup);
      clusters.put(setup, servers);
    }
    return servers;
  }

  /** Writes the keys of the usual load to a new store, and has its puts and gets compiled. */
  void warm(Store store) throws Exception {
    driver.preload(store, Load.PUT_MANY);
    driver.warm(driver.side(store, Load.GET_MANY), GET_WARM_SECONDS_MAX);
    driver.warm(driver.side(store, Load.PUT_MANY), PUT_WARM_SECONDS_MAX);
  }

  void discard(Setup setup) {
    Optional.ofNullable(clusters.remove(setup)).ifPresent(servers -> servers.scope.clear());
  }

  void discardClusters() {
    clusters.clear();
    shared.clear();
  }

  /** Names a program and its version below the part's tables. */
  void uses(String version) {
    versions.add(version);
  }

  /** An amount of data, or less in a smoke run. */
  int sized(int amount) {
    return options.isSmoke ? amount / SMOKE_DIVISOR : amount;
  }

  /** A duration, or less in a smoke run. */
  double seconds(double seconds) {
    return options.isSmoke ? seconds / SMOKE_DIVISOR : seconds;
  }

  /** An event in which nothing happens. */
  Driver.Event pause(double seconds) {
    return () -> Linux.MACHINE.sleep(seconds(seconds));
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    isClosed = true;
    own.close();
    shared.close();
  }
}
