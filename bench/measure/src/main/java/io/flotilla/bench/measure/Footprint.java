package io.flotilla.bench.measure;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where one server of a store keeps its data, in MB. Each figure is the mean of the servers.
 *
 * @param heap the live objects of a JVM, of which its rows are a part
 * @param process its own memory, without mapped files
 * @param files its data files, without the log
 * @param cached the part of those files that is in the page cache
 */
record Footprint(double heap, double process, double files, double cached) {
  static final String FINCORE = "fincore";

  /** The directories of the three stores' logs, and of Flotilla's messages. */
  private static final Pattern LOGS = Pattern.compile("wal|raft|logs");

  private static final Pattern HEAP_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
  private static final Pattern CACHED_FILE = Pattern.compile("(?m)^(\\d+) (\\d+)$");

  /**
   * Collects the garbage of the servers, so a later load needs a warm-up.
   *
   * @param scope holds only this store
   */
  static Footprint of(ProcessScope scope, Store store) throws IOException, InterruptedException {
    double each = 1e6 * store.pids().size();
    List<String> words = new ArrayList<>(List.of(FINCORE, "-b", "-n", "-r", "-o", "SIZE,RES"));
    dataFiles(scope).forEach(file -> words.add(file.toString()));
    double files = 0;
    double cached = 0;
    for (Matcher file = CACHED_FILE.matcher(scope.output(words.toArray(String[]::new)));
        file.find(); ) {
      long size = Long.parseLong(file.group(1));
      files += size;
      cached += Math.min(size, Long.parseLong(file.group(2)));
    }
    double heap = 0;
    double process = 0;
    for (long pid : store.pids()) {
      process += Linux.ownBytes(pid);
      heap += store.name().equals(Peers.ETCD) ? Double.NaN : liveHeapBytes(scope, pid);
    }
    return new Footprint(heap / each, process / each, files / each, cached / each);
  }

  /** Reads the data files, because some machines take the pages of idle files back. */
  static void cache(ProcessScope scope) throws IOException {
    for (File file : dataFiles(scope)) {
      Linux.cache(file);
    }
  }

  private static double liveHeapBytes(ProcessScope scope, long pid)
      throws IOException, InterruptedException {
    String jcmd = Path.of(ProcessScope.JAVA).resolveSibling("jcmd").toString();
    Matcher total = HEAP_TOTAL.matcher(scope.output(jcmd, "" + pid, "GC.class_histogram"));
    if (!total.find()) {
      throw new IOException("jcmd has not reported the heap of process " + pid);
    }
    return Double.parseDouble(total.group(1));
  }

  private static List<File> dataFiles(ProcessScope scope) throws IOException {
    return dataFiles(scope.directory("").toFile()).toList();
  }

  /** Unlike a walk of {@code Files}, this tolerates files that vanish meanwhile. */
  private static Stream<File> dataFiles(File file) {
    File[] children = file.listFiles();
    return children == null
        ? Stream.of(file)
        : Stream.of(children)
            .filter(child -> !LOGS.matcher(child.getName()).matches())
            .flatMap(Footprint::dataFiles);
  }
}
