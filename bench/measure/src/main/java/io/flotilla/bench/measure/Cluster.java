package io.flotilla.bench.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Protocol;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** A playground of three nodes and four groups, whose leaders are spread over the nodes. */
final class Cluster {
  static final int GROUPS = 4;

  static final List<Integer> NODES = List.of(1, 2, 3);

  /**
   * A playground limits inlining more than a server does, unless one of its options is set.
   * Compiler threads must stay, so that their processor time can be summed up.
   */
  private static final String JVM = " -XX:+Inline -XX:-UseDynamicNumberOfCompilerThreads";

  final Path directory;
  final List<ProcessHandle> servers = new ArrayList<>();
  final ClientConfig config;
  final FlotillaClient client;

  /** The cluster, called by one client of the library. */
  final Store store;

  private static final String NO_HISTORY = "--no-feed-history";

  private final Site site;
  private final int base;
  private int lastGid = GROUPS;

  Cluster(Site site, String name, Release release, boolean isSecure) throws Exception {
    this(site, name, release, isSecure, /* keepsHistory= */ false);
  }

  Cluster(Site site, String name, Release release, boolean isSecure, boolean keepsHistory)
      throws Exception {
    this.site = site;
    directory = site.directory(name);
    base = Site.freeBase(1, 2, 3, 101, 102, 103, 201, 202, 203, 301, 302, 303, 401, 402, 403);
    ProcessBuilder playground = new ProcessBuilder(release.command().toString(), "playground");
    playground.command().addAll(List.of("--dir=" + directory, "--base-port=" + base));
    playground.command().add("--groups=" + GROUPS);
    // Figures are for a server's default settings. Older releases have no such history or flag.
    if (!keepsHistory
        && site.output(release.command().toString(), "help", "playground").contains(NO_HISTORY)) {
      playground.command().add(NO_HISTORY);
    }
    if (isSecure) {
      playground.command().add("--secure");
    }
    playground.environment().merge("JDK_JAVA_OPTIONS", JVM, String::concat);
    site.start("flotilla-" + name, playground);
    Path announced = directory.resolve("cluster.json");
    site.await("the playground serves", () -> Files.exists(announced));
    for (JsonNode pid : new ObjectMapper().readTree(announced.toFile()).required("pids")) {
      servers.add(ProcessHandle.of(pid.asLong()).orElseThrow());
    }
    ClientConfig plain =
        ClientConfig.of(NODES.stream().map(node -> Site.HOST + ":" + (base + node)).toList());
    config = isSecure ? plain.withTls(cert("ca.crt"), cert("admin.crt"), cert("admin.key")) : plain;
    client = site.own(FlotillaClient.connect(config));
    store = connect(site, isSecure ? "Flotilla, TLS" : "Flotilla, library", Protocol.LIBRARY, 1);
    spreadLeaders();
  }

  /** The cluster, called by new clients that end with {@code owner}. */
  Store connect(Site owner, String name, Protocol protocol, int clients) {
    return new Store(name, servers, owner.own(new Crowd(clients, protocol, config)).targets());
  }

  /** Adds or removes groups until there are {@code groups}, and waits for their shards. */
  void resize(int groups) throws Exception {
    List<Integer> gids = List.copyOf(map().groups().keySet());
    if (groups < gids.size()) {
      List<Integer> leaving = gids.subList(groups, gids.size());
      client.admin().leave(LeaveRequest.newBuilder().addAllGids(leaving).build()).join();
    } else {
      JoinRequest.Builder join = JoinRequest.newBuilder();
      for (int count = gids.size(); count < groups; count++) {
        join.addGroups(JoinGroup.newBuilder().setGid(++lastGid).addAllNodes(NODES));
      }
      client.admin().join(join.build()).join();
    }
    site.await(
        "the shards have moved",
        () -> {
          ShardMap map = map();
          return map.groups().size() == groups
              && map.shards().stream().allMatch(shard -> shard.owner() == shard.target());
        });
  }

  /** Elections place leaders by chance, and the speed depends on where they are. */
  void spreadLeaders() throws Exception {
    site.await(
        "the leaders are spread",
        () -> {
          List<GroupStatusMessage> misplaced =
              client.admin().status().join().getGroupsList().stream()
                  .filter(
                      group -> group.getGid() > 0 && group.getLeader() != leaderOf(group.getGid()))
                  .toList();
          // A group may be between two leaders. The next look shows which transfers worked.
          misplaced.stream()
              .map(group -> client.admin().transferLeader(group.getGid(), leaderOf(group.getGid())))
              .toList()
              .forEach(transfer -> transfer.handle((done, failure) -> true).join());
          return misplaced.isEmpty();
        });
  }

  /** The series whose names start with {@code prefix}, each summed over the nodes. */
  Map<String, Double> metrics(String prefix) throws IOException {
    Map<String, Double> sums = new TreeMap<>();
    for (int node : NODES) {
      metrics(node, prefix).forEach((series, value) -> sums.merge(series, value, Double::sum));
    }
    return sums;
  }

  /** The series of one node whose names begin with {@code prefix}. */
  Map<String, Double> metrics(int node, String prefix) throws IOException {
    Map<String, Double> values = new TreeMap<>();
    URI page = URI.create("http://" + Site.HOST + ":" + (base + 100 + node) + "/metrics");
    for (String line : Resources.readLines(page.toURL(), StandardCharsets.UTF_8)) {
      if (line.startsWith(prefix)) {
        int space = line.lastIndexOf(' ');
        values.put(line.substring(0, space), Double.parseDouble(line.substring(space)));
      }
    }
    return values;
  }

  /** The address of a node's Redis port, in cluster mode or standalone. */
  HostPort redis(int node, boolean isCluster) {
    return new HostPort(Site.HOST, base + (isCluster ? 400 : 300) + node);
  }

  /** The node that leads a key's group while the leaders are spread. */
  Function<String, Integer> leaders() {
    ShardMap map = map();
    return key -> leaderOf(map.shard(map.shardOf(ByteString.copyFromUtf8(key))).owner());
  }

  private static int leaderOf(int gid) {
    return NODES.get((gid - 1) % NODES.size());
  }

  private ShardMap map() {
    return client.admin().query(-1).join();
  }

  private Path cert(String name) {
    return directory.resolve("certs").resolve(name);
  }
}
