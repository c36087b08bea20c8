package io.flotilla.bench.measure;

import io.flotilla.bench.stats.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/** What a part works with. One thread runs the parts, and any thread may close it. */
final class Testbed implements AutoCloseable {
  private static final int SMOKE_DIVISOR = 20;
  private static final int PUT_WARM_SECONDS_MAX = 90;
  private static final int GET_WARM_SECONDS_MAX = 30;

  final Path root;

  /** What a comparison of two builds has found. It decides the exit code. */
  Verdict verdict = Verdict.NOT_SLOWER;

  /** Holds the servers' data too, because a temporary directory may be in memory. */
  final Path work;

  final Path logs;
  final Options options;
  final Driver driver;
  final Release release;

  private final ProcessScope own;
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
    this.own = new ProcessScope(work.resolve(data), logs);
  }

  /** Runs a part, and ends all that it started. */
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

  /** The same with the keys of the usual load, and with its puts and gets compiled. */
  Servers startWarm(Setup setup) throws Exception {
    Servers servers = start(setup);
    driver.preload(servers.store(), Load.PUT_MANY);
    driver.warm(driver.side(servers.store(), Load.GET_MANY), GET_WARM_SECONDS_MAX);
    driver.warm(driver.side(servers.store(), Load.PUT_MANY), PUT_WARM_SECONDS_MAX);
    return servers;
  }

  /** Starts a cluster of the release that {@code --previous} names. */
  Servers startPrevious(Setup setup) throws Exception {
    Release other = Release.in(options.previous.orElseThrow());
    return new Servers(own, other, setup.named("release " + other.version(own)));
  }

  /** This release, for results that are shown without the line of versions. */
  String releaseName() throws IOException, InterruptedException {
    return "Flotilla " + release.version(own).replace("-SNAPSHOT", " (pre-release)");
  }

  /** Names a program and its version below the part's tables. */
  void uses(String version) {
    versions.add(version);
  }

  /** An amount of data, or less in a smoke run. */
  int sized(int amount) {
    return options.isSmoke ? amount / SMOKE_DIVISOR : amount;
  }

  /** The keys of a large store. They are whole hundreds, so that every scanned prefix is full. */
  int keys() {
    return Math.max(1_000, sized(options.keys) / 100 * 100);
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
  }
}
