package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Flotilla as it is shipped and other stores, first with few keys and then with millions. */
final class MillionsPart {
  static final int KEYS_DEFAULT = 3_000_000;
  static final int KEYS_MIN = 30_000;
  static final int KEYS_MAX = 50_000_000;

  private static final int FIRST_WARM_SECONDS_MAX = 75;
  private static final int WARM_SECONDS_MAX = 15;
  private static final double TURN_SECONDS = 2.5;

  /** A shorter turn would leave the checkpoints and merges of its puts to the pause after it. */
  private static final double PUT_TURN_SECONDS = 20;

  /** Scans change the layout of the files, which takes longer than compiling them. */
  private static final double SCAN_WARM_SECONDS = 25;

  private static final int SCANS_OUTSTANDING = 16;

  private final Lab lab;
  private final Load put;
  private final Load get;
  private final Load scan;
  private final Load prefix;
  private final Store ours;

  private final Map<Store, Site> sites = new LinkedHashMap<>();

  private final Map<Store, Filling> fillings = new HashMap<>();
  private final Map<Store, Long> readBytes = new HashMap<>();
  private final Results results = new Results(new HashMap<>());

  /** A client whose get reads the ten keys that differ from its key only in the last digit. */
  private record Prefixes(Target client) implements Target {
    private static final int ROWS_MAX = 100;

    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      return client
          .scan(key.substring(0, key.size() - 1), ROWS_MAX)
          .thenApply(rows -> Optional.empty());
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      return client.put(key, value);
    }
  }

  private MillionsPart(Lab lab) throws Exception {
    this.lab = lab;
    put = large(Load.PUT_MANY);
    get = large(Load.GET_MANY);
    scan = large(Load.of(Workload.E, SCANS_OUTSTANDING));
    prefix = large(Load.of(Workload.GET, SCANS_OUTSTANDING));
    Servers servers = lab.large(lab.release);
    ours = servers.store();
    sites.put(ours, servers.site);
  }

  static void measure(Lab lab, Section section) throws Exception {
    lab.signKeys(section);
    new MillionsPart(lab).measure(section);
  }

  private void measure(Section section) throws Exception {
    Driver driver = lab.driver;
    Site rheaKv = lab.site().child();
    Site etcd = lab.site().child();
    driver.attempt(
        "The start of RheaKV",
        () ->
            sites.put(
                Peers.rheaKv(lab, rheaKv, Peers.build(lab, "peers"), Servers.HEAP_MIB), rheaKv));
    driver.attempt("The start of etcd", () -> sites.put(Peers.etcd(lab, etcd, 1), etcd));
    List<Store> stores = List.copyOf(sites.keySet());
    for (Store store : stores) {
      driver.attempt(
          "The small load of " + store.name(), () -> driver.preload(store, Load.PUT_MANY));
    }
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY)) {
      List<Driver.Trial> small = Driver.trials(stores, List.of(load));
      results.all().putAll(driver.survey(small, FIRST_WARM_SECONDS_MAX, TURN_SECONDS).all());
      dropEtcdsBuffer(stores);
    }
    // The memory holds the files of only two stores, so the closer of the others takes turns with
    // us.
    Map<Boolean, List<Store>> byEtcd =
        stores.stream().collect(Collectors.partitioningBy(MillionsPart::isEtcd));
    compare(fill(byEtcd.getOrDefault(true, List.of())), results);
    etcd.clear();
    compare(fill(byEtcd.getOrDefault(false, List.of())), results);
    rheaKv.clear();

    section.into(Section.HEADLINE);
    section.add(rates());
    section.into(Section.MAIN);
    section.add(rates());
    section.add("With {} keys, a call and the data cost this much:", lab.keys);
    section.add(costs());
    section.add(
        "These are Flotilla's costs, compared with those in its store of {} keys:", Load.KEYS);
    section.add(againstSmall());
    section.into(Section.DETAILS);
    section.add(calls(results, stores));
    section.add(files(stores));
    for (Release release : lab.earlier()) {
      driver.attempt("The previous release", () -> besidePrevious(section, lab.large(release)));
    }
  }

  private void besidePrevious(Section section, Servers previous) {
    sites.put(previous.store(), previous.site);
    fill(List.of(previous.store()));
    List<Store> both = List.of(ours, previous.store());
    Results turns = new Results(new HashMap<>());
    compare(both, turns);
    section.add(calls(turns, both));
    section.add(files(both));
  }

  /** Returns those of the stores that have taken all keys. */
  private List<Store> fill(List<Store> stores) {
    for (Store store : stores) {
      lab.driver.attempt(
          "The load of " + store.name(),
          () -> fillings.put(store, Filling.of(lab, siteOf(store), store)));
    }
    return stores.stream().filter(fillings::containsKey).toList();
  }

  /** Lets loaded stores take turns with each kind of call. */
  private void compare(List<Store> stores, Results into) {
    Driver driver = lab.driver;
    cache(stores);
    into.all().putAll(survey(stores, put, PUT_TURN_SECONDS));
    dropEtcdsBuffer(stores);
    cache(stores);
    stores.forEach(store -> readBytes.put(store, -readBytesOf(store)));
    into.all().putAll(survey(stores, get, TURN_SECONDS));
    stores.forEach(store -> readBytes.merge(store, readBytesOf(store), Long::sum));
    List<Store> ordered = stores.stream().filter(MillionsPart::hasScans).toList();
    for (Store store : ordered) {
      driver.attempt(
          "The scans of " + store.name(),
          () -> {
            driver.once(store, scan, SCAN_WARM_SECONDS);
            driver.rest(store, SCAN_WARM_SECONDS);
          });
    }
    into.all().putAll(survey(ordered, scan, TURN_SECONDS));
    into.all()
        .putAll(
            survey(ordered.stream().map(MillionsPart::byPrefix).toList(), prefix, TURN_SECONDS));
  }

  private void dropEtcdsBuffer(List<Store> stores) {
    stores.stream()
        .filter(MillionsPart::isEtcd)
        .forEach(etcd -> lab.driver.attempt("A lease of etcd", () -> Peers.dropWriteBuffer(etcd)));
  }

  private static boolean isEtcd(Store store) {
    return store.name().equals(Peers.ETCD);
  }

  /** Some machines take the pages of idle files back, although they have free memory. */
  private void cache(List<Store> stores) {
    for (Store store : stores) {
      lab.driver.attempt(
          "Reading " + store.name(), () -> Linux.cache(siteOf(store).directory("").toFile()));
    }
  }

  private Map<Driver.Trial, Turns> survey(List<Store> stores, Load load, double seconds) {
    return lab.driver.survey(Driver.trials(stores, List.of(load)), WARM_SECONDS_MAX, seconds).all();
  }

  private Site siteOf(Store store) {
    return Objects.requireNonNull(sites.get(store));
  }

  private static long readBytesOf(Store store) {
    return store.servers().stream().mapToLong(server -> Linux.readBytes(server.pid())).sum();
  }

  /** An isolated client, such as that of RheaKV, has no scans. */
  private static boolean hasScans(Store store) {
    return !(store.clients().get(0) instanceof IsolatedClient);
  }

  private Table rates() {
    String many = ", " + Text.of(lab.keys) + " keys";
    String few = ", " + Text.of(Load.KEYS) + " keys";
    Table table = new Table("calls a second", "put" + many, "get" + many, "put" + few, "get" + few);
    for (Store store : sites.keySet()) {
      table.row(
          store.name(),
          results.of(store, put).rate(),
          results.of(store, get).rate(),
          results.of(store, Load.PUT_MANY).rate(),
          results.of(store, Load.GET_MANY).rate());
    }
    return table;
  }

  private Table costs() {
    Table table =
        new Table(
            "store",
            "put p99, ms",
            "get p99, ms",
            "server CPU of a put, µs",
            "of a get, µs",
            "on disk, MB",
            "written, MB");
    for (Store store : sites.keySet()) {
      Turns puts = results.of(store, put);
      Turns gets = results.of(store, get);
      Filling filling = fillings.getOrDefault(store, Filling.FAILED);
      table.row(
          store.name(),
          puts.p99Millis(),
          gets.p99Millis(),
          puts.serverMicros(),
          gets.serverMicros(),
          filling.diskMegabytes(),
          filling.writtenMegabytes());
    }
    return table;
  }

  private Table againstSmall() {
    Table table =
        new Table("call", "calls a second", "server CPU, µs", "times the CPU of", "ratio");
    Turns smallPut = results.of(ours, Load.PUT_MANY);
    Turns smallGet = results.of(ours, Load.GET_MANY);
    addCost(table, "put", results.of(ours, put), "a put", smallPut);
    addCost(table, "get", results.of(ours, get), "a get", smallGet);
    addCost(table, "short scan", results.of(ours, scan), "a get", smallGet);
    addCost(table, "prefix of 10 rows", results.of(byPrefix(ours), prefix), "a get", smallGet);
    return table;
  }

  private static void addCost(Table table, String call, Turns large, String unit, Turns small) {
    table.row(
        call,
        large.rate(),
        large.serverMicros(),
        unit + ", " + Text.of(small.serverMicros()) + " µs",
        large.serverCpu().over(small.serverCpu()));
  }

  private Table calls(Results from, List<Store> stores) {
    Table table =
        new Table(
            "call",
            "store",
            "calls a second",
            "lowest",
            "highest",
            "server CPU, µs",
            "Flotilla, times that rate");
    List<Store> ordered = stores.stream().filter(MillionsPart::hasScans).toList();
    stores.forEach(store -> addCall(table, "put", from, put, store, ours));
    stores.forEach(store -> addCall(table, "get", from, get, store, ours));
    ordered.forEach(store -> addCall(table, "short scan", from, scan, store, ours));
    for (Store store : ordered) {
      addCall(table, "prefix of 10 rows", from, prefix, byPrefix(store), byPrefix(ours));
    }
    return table;
  }

  private static void addCall(
      Table table, String call, Results from, Load load, Store store, Store flotilla) {
    Turns turns = from.of(store, load);
    Sample rates = turns.rates();
    table.row(
        call,
        store.name(),
        rates.median(),
        rates.lowest(),
        rates.highest(),
        turns.serverMicros(),
        store.equals(flotilla) ? "" : from.of(flotilla, load).rates().over(rates));
  }

  private Table files(List<Store> stores) {
    Table table =
        new Table(
            "store",
            "keys loaded a second",
            "on disk, MB",
            "written, MB",
            "read from the disk during the gets, MB");
    for (Store store : stores) {
      Filling filling = fillings.getOrDefault(store, Filling.FAILED);
      table.row(
          store.name(),
          filling.rate(),
          filling.diskMegabytes(),
          filling.writtenMegabytes(),
          Optional.ofNullable(readBytes.get(store)).map(bytes -> bytes / 1e6).orElse(Double.NaN));
    }
    return table;
  }

  private Load large(Load load) {
    return load.over(lab.keys, LoadConfig.VALUE_BYTES_DEFAULT);
  }

  private static Store byPrefix(Store store) {
    return store.through(store.name(), new Prefixes(store.clients().get(0)));
  }
}
