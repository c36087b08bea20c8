package io.flotilla.bench.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the JMH benchmarks briefly, each in a JVM of its own. */
final class JmhPart {
  /** A benchmark with JMH's options for its parameters, and what one operation of it is. */
  record Row(String benchmark, String options, String operation) {}

  static final List<Row> ROWS =
      List.of(
          new Row("ClusterBenchmark.put", "-p groups=4", "a put on three nodes in one JVM"),
          new Row("ClusterBenchmark.get", "-p groups=4", "a get on three nodes in one JVM"),
          new Row("CoreBenchmark.proposeToCommit", "", "commit an entry in three Raft cores"),
          new Row("CodecBenchmark.parseClientFrame", "", "parse a put from a client"),
          new Row("CodecBenchmark.encodeCommand", "", "encode a put for the log"),
          new Row("FrameBenchmark.send", "", "encode an entry for a follower"),
          new Row("FrameBenchmark.receive", "", "decode an entry from the leader"),
          new Row(
              "WalBenchmark.appendAndSync",
              "-p groups=300",
              "log one of 300 entries with one sync"),
          new Row("WalBenchmark.writeAndSync", "-p groups=300", "the same bytes on the bare disk"),
          new Row(
              "RecoveryBenchmark.readBack", "-p groups=100", "read an entry back after a crash"),
          new Row(
              "MachineBenchmark.encodeAndApplyPuts", "-p outstanding=1", "encode and apply a put"),
          new Row("StoreBenchmark.getFromMemory", "", "read a row from memory"),
          new Row("StoreBenchmark.getFromFile", "", "read a row from five layers of files"),
          new Row("StoreBenchmark.scanFiles", "", "scan a row in those files"),
          new Row("BuildBenchmark.build", "", "write a row to a sorted file"),
          new Row(
              "QuiescenceBenchmark.tick", "-p groups=1000", "tick a node with 1,000 idle groups"),
          new Row("RebalanceBenchmark.oneGroupLeaves", "", "plan 16,384 shards on 1,000 groups"));

  /** It reports bytes, not a time. */
  static final String FOOTPRINT = "FootprintBenchmark.quiescentReplica";

  private static final int WARMUP_ITERATIONS = 5;
  private static final int ITERATIONS = 3;

  /** A whole cluster has far more code to compile. */
  private static final int CLUSTER_WARMUP_ITERATIONS = 40;

  private JmhPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    testbed.discardClusters();
    Table table = new Table("benchmark", "one operation", "ns", "operations a second");
    for (Row row : ROWS) {
      boolean isCluster = row.benchmark().startsWith("Cluster");
      int warmup =
          testbed.options.isSmoke ? 0 : isCluster ? CLUSTER_WARMUP_ITERATIONS : WARMUP_ITERATIONS;
      String options =
          Text.line(
              "-bm avgt -tu ns -wi %d -w 500ms -i %d -r %dms %s",
              warmup,
              testbed.options.isSmoke
                  ? 1
                  : (isCluster ? 2 : 1) * ITERATIONS * testbed.options.longer,
              testbed.options.isSmoke ? 20 : 500,
              row.options());
      JsonNode score =
          run(testbed, row.benchmark(), options).requiredAt("/primaryMetric/scorePercentiles/50.0");
      table.row(
          "`" + row.benchmark() + "`", row.operation(), score.asDouble(), 1e9 / score.asDouble());
    }
    JsonNode bytes =
        run(testbed, FOOTPRINT, "").requiredAt("/secondaryMetrics/bytesOfReplica/score");
    section.add(table);
    section.add(
        "In `FootprintBenchmark`, an idle replica takes {} bytes of heap.", bytes.asDouble());
  }

  private static JsonNode run(Testbed testbed, String benchmark, String options) throws Exception {
    Text.say("%s", benchmark);
    Path directory = testbed.scope().directory("jmh");
    Path result = directory.resolve("result.json");
    Path jar = testbed.root.resolve("bench/jmh/target/benchmarks.jar");
    List<String> command =
        new ArrayList<>(List.of(ProcessScope.JAVA, "-Djava.io.tmpdir=" + directory));
    command.addAll(List.of("-jar", jar.toString(), benchmark + "$", "-rff", result.toString()));
    command.addAll(List.of(("-rf json -foe true " + options).strip().split(" ")));
    testbed.scope().run("jmh", command.toArray(String[]::new));
    return new ObjectMapper().readTree(result.toFile()).required(0);
  }
}
