package io.flotilla.bench.measure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a part works with. One thread runs the parts, and any thread may close the lab. */
final class Lab implements AutoCloseable {
  static final int ROUNDS_DEFAULT = 3;

  private static final int SMOKE_DIVISOR = 20;

  final Path root;

  /** Holds the servers' data too, because a temporary directory may be in memory. */
  final Path work;

  final Path logs;
  final int rounds;
  final boolean isSmoke;
  final Optional<Path> previous;
  final int fleetNodes;
  final double gigabytes;

  /** The size of the large store. */
  final int keys;

  final Driver driver;
  final Release release;

  private final Site shared;
  private final Site own;
  private final Site kept;
  private final Map<Release, Servers> large = new HashMap<>();
  private final Set<String> versions = new LinkedHashSet<>();
  private Optional<Cluster> cluster = Optional.empty();
  private volatile boolean isClosed;

  Lab(
      Path root,
      int rounds,
      boolean isSmoke,
      Optional<Path> previous,
      int fleetNodes,
      double gigabytes,
      int keys) {
    this.root = root;
    this.work = root.resolve("bench/measure/target");
    this.logs = work.resolve("logs");
    this.rounds = isSmoke ? 1 : rounds;
    this.isSmoke = isSmoke;
    this.previous = previous;
    this.fleetNodes = fleetNodes;
    this.gigabytes = gigabytes;
    this.keys = isSmoke ? MillionsPart.KEYS_MIN : keys;
    this.driver = new Driver(this.rounds, isSmoke ? 1.0 / SMOKE_DIVISOR : 1);
    this.release = Release.in(root);
    String data = "data-" + ProcessHandle.current().pid();
    this.shared = new Site(work.resolve(data + "-shared"), logs);
    this.kept = new Site(work.resolve(data + "-large"), logs);
    this.own = new Site(work.resolve(data), logs);
  }

  /** Runs a part, and ends all that it started apart from the clusters that parts share. */
  Section run(Part part) throws Exception {
    Section section = new Section(part.toString());
    try {
      if (part != Part.BULK) {
        large.clear();
        kept.clear();
      }
      versions.clear();
      String commit = own.output("git", "-C", root.toString(), "log", "-1", "--format=%h");
      uses(
          "Flotilla "
              + release.version(own)
              + (commit.matches("\\p{XDigit}+") ? " (commit " + commit + ")" : ""));
      part.measure(this, section);
      String options = isSmoke ? " --smoke" : rounds == ROUNDS_DEFAULT ? "" : " --rounds " + rounds;
      section.sign(options, versions, driver.takeRemarks());
      return section;
    } catch (Exception failure) {
      driver.takeRemarks();
      discardCluster();
      throw failure;
    } finally {
      own.clear();
    }
  }

  /** Whatever is started here ends with the part. */
  Site site() {
    return own;
  }

  /** The cluster that the parts share, so that it is warmed up only once. */
  Cluster cluster() throws Exception {
    if (cluster.isEmpty()) {
      cluster = Optional.of(new Cluster(shared, "shared", release, false));
    }
    return cluster.get();
  }

  /** The servers for the large store, which {@link Part#BULK} takes over from the part before. */
  Servers large(Release of) throws Exception {
    Servers servers = large.get(of);
    if (servers == null || !servers.store().servers().stream().allMatch(ProcessHandle::isAlive)) {
      Optional.ofNullable(servers).ifPresent(broken -> broken.site.clear());
      servers = new Servers(kept, nameOf(of), of);
      large.put(of, servers);
    }
    return servers;
  }

  /** The release that {@code --previous} names, if any. */
  List<Release> earlier() {
    return previous.map(Release::in).stream().toList();
  }

  String nameOf(Release of) throws IOException, InterruptedException {
    return of.equals(release) ? "Flotilla" : "Flotilla " + of.version(own);
  }

  void signKeys(Section section) {
    if (keys != MillionsPart.KEYS_DEFAULT) {
      section.signWith("--keys " + keys);
    }
  }

  void discardCluster() {
    cluster = Optional.empty();
    shared.clear();
  }

  /** Names a program and its version below the part's tables. */
  void uses(String version) {
    versions.add(version);
  }

  /** An amount of data, or less in a smoke run. */
  int sized(int amount) {
    return isSmoke ? amount / SMOKE_DIVISOR : amount;
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    isClosed = true;
    own.close();
    shared.close();
    kept.close();
  }
}
