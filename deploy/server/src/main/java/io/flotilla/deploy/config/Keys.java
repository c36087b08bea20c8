package io.flotilla.deploy.config;

import io.flotilla.base.FeatureLevel;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Every configuration key, with its type, default and description. */
public enum Keys {
  CLUSTER(
      "cluster",
      Kind.TEXT,
      "(none)",
      "The cluster's name. `init` takes it from here, and a new node refuses to join another"
          + " cluster."),
  NODE_ID(
      "node.id",
      Kind.NUMBER,
      "(required)",
      "The node's id, from 1. It is unique in the cluster and never changes."),
  NODE_DIR(
      "node.dir",
      Kind.TEXT,
      "(required)",
      "The absolute path of the data directory. Logs go to `logs` in it."),
  NODE_COUNT(
      "node.count",
      Kind.NUMBER,
      "(1 and node.siblings)",
      "How many nodes this process runs. Further nodes get `node.id` plus 1000, 2000 and so on,"
          + " and the next ports."),
  NODE_SIBLINGS(
      "node.siblings",
      Kind.LIST,
      "[]",
      "Further nodes of this process that have ids of their own, each as `id` or `id=directory`."),
  NODE_ZONE("node.zone", Kind.TEXT, "(none)", "The rack or availability zone of the node."),
  NODE_HOST(
      "node.host",
      Kind.TEXT,
      "(host of advertise.peer)",
      "The machine of the node. Set it if nodes on one machine have different addresses."),
  NODE_ROLES(
      "node.roles",
      Kind.LIST,
      "[controller, data]",
      "`data` lets it hold shards. A node that `controllers` does not list defaults to `[data]`."),
  COMPRESSION(
      "node.compression",
      Kind.FLAG,
      "true",
      "Whether new files of rows are compressed with LZ4. Existing files are read either way."),
  LISTEN_CLIENT(
      "listen.client",
      Kind.TEXT,
      "127.0.0.1:7101",
      "The address for gRPC calls of clients and other nodes."),
  REFLECTION(
      "listen.reflection",
      Kind.FLAG,
      "true",
      "Whether the client port describes its services by gRPC reflection."),
  LISTEN_PEER("listen.peer", Kind.TEXT, "127.0.0.1:7301", "The address for Raft messages."),
  LISTEN_ADMIN(
      "listen.admin",
      Kind.TEXT,
      "127.0.0.1:7201",
      "The HTTP address of the page, metrics and probes."),
  LISTEN_REDIS(
      "listen.redis",
      Kind.TEXT,
      "off",
      "The address at which a node with the role `data` looks like one Redis server, and takes every key."),
  LISTEN_REDIS_CLUSTER(
      "listen.redis-cluster",
      Kind.TEXT,
      "off",
      "The address at which it looks like a node of Redis Cluster, and sends clients to the leaders."),
  ADVERTISE_CLIENT(
      "advertise.client",
      Kind.TEXT,
      "(listen.client)",
      "The client address as others reach it. Required when listening on 0.0.0.0."),
  ADVERTISE_PEER("advertise.peer", Kind.TEXT, "(listen.peer)", "The same for the peer address."),
  ADVERTISE_REDIS_CLUSTER(
      "advertise.redis-cluster",
      Kind.TEXT,
      "(listen.redis-cluster)",
      "Where Redis Cluster clients are sent. For 0.0.0.0, the default has the host of"
          + " `advertise.client`."),
  ADVERTISE_ADMIN_HOSTS(
      "advertise.admin-hosts",
      Kind.LIST,
      "[]",
      "More host names under which the page and `/api` may be opened."),
  REDIS_ORDERED_PIPELINES(
      "redis.ordered-pipelines",
      Kind.FLAG,
      "true",
      "Whether all commands of a Redis connection take effect in order. With `false`, those on"
          + " different keys run concurrently."),
  REDIS_FLUSH_ALL(
      "redis.flush-all",
      Kind.FLAG,
      "true",
      "Whether `FLUSHALL`, and `FLUSHDB` in database 0, may delete every key of the store. The"
          + " files for new installations set `false`."),
  REDIS_IDLE_TIMEOUT(
      "redis.idle-timeout",
      Kind.DURATION,
      "0s",
      "The time after which an idle Redis connection is closed; `0s` for never. Subscribers and"
          + " blocked clients stay."),
  CONTROLLERS(
      "controllers",
      Kind.LIST,
      "[]",
      "The controller nodes, each as `id=host:port` with its client address."),
  HEARTBEAT("raft.heartbeat", Kind.DURATION, "100ms", "The time between a leader's heartbeats."),
  ELECTION(
      "raft.election",
      Kind.RANGE,
      "400ms-800ms",
      "The range of the election timeout. It starts at three heartbeats or more."),
  PROFILE(
      "raft.profile",
      Kind.TEXT,
      "default",
      "`fast` changes the defaults of heartbeat and election to 50ms and 150ms-300ms."),
  LEASE(
      "raft.lease",
      Kind.FLAG,
      "false",
      "Leaders answer reads without a quorum round. This trusts clock rates. A group uses"
          + " it once all its nodes have it."),
  UNAPPLIED(
      "limits.unapplied",
      Kind.SIZE,
      "16MiB",
      "The unapplied writes of one group. Writes take turns from half of it on, and above it get `BUSY`."),
  LOG_TAIL(
      "limits.log-tail",
      Kind.SIZE,
      "256KiB",
      "The applied log that a group keeps in memory for slow followers."),
  WATCH_HISTORY(
      "limits.watch-history",
      Kind.SIZE,
      "32MiB",
      "The recent changes that a process keeps for watches. At most a sixteenth of the heap is used."),
  CHECKPOINT_LOG(
      "limits.checkpoint-log",
      Kind.SIZE,
      "64MiB",
      "The log that a group writes between checkpoints. Less gives faster restarts and slower"
          + " writes."),
  WAITING_READS(
      "limits.waiting-reads",
      Kind.NUMBER,
      "65536",
      "The reads that may wait in one group. More are refused with `BUSY`."),
  USER_REQUESTS(
      "limits.user-requests",
      Kind.NUMBER,
      "0",
      "The requests a second that this node takes from each user; more get `BUSY`. 0 is no limit."),
  PASSWORD_DELAY(
      "limits.password-delay",
      Kind.DURATION,
      "1s",
      "The pause after a wrong password before the next one for that name from that address is checked."),
  DISK(
      "limits.disk",
      Kind.SIZE,
      "0B",
      "The most that the data directory may hold. At least 256MiB, or 0B for the whole volume."),
  DISK_RESERVE(
      "limits.disk-reserve",
      Kind.SIZE,
      "64MiB",
      "The space that the node leaves free on its volume."),
  LOGIN_CONNECTIONS(
      "limits.login-connections",
      Kind.NUMBER,
      "256",
      "The connections that one address may have on a port before they log in."),
  LOGIN_BYTES("limits.login-bytes", Kind.SIZE, "64KiB", "What each of them may send."),
  LOGIN_TIMEOUT("limits.login-timeout", Kind.DURATION, "30s", "How long each of them may stay."),
  FEED_HISTORY_SIZE(
      "feed.history-size",
      Kind.SIZE,
      "(none)",
      "The changes that a process keeps on disk, so that feeds and watches resume after long pauses"
          + " and restarts. `0B` turns that off and deletes them. Without a size it is off too, but the files stay."),
  FEED_HISTORY_AGE(
      "feed.history-age", Kind.DURATION, "24h", "How long a node keeps a change on disk."),
  LOG_LEVEL(
      "log.level",
      Kind.TEXT,
      "info",
      "The least level in `logs/node.log` and on standard error: `debug`, `info`, `warn` or `error`."),
  LOG_FORMAT(
      "log.format", Kind.TEXT, "text", "`json` writes each of their lines as a JSON object."),
  SLOW_OPERATION(
      "log.slow-operation",
      Kind.DURATION,
      "100ms",
      "Operations that take longer are written to `logs/slow.log`."),
  PLACEMENT_AUTO(
      "placement.auto",
      Kind.FLAG,
      "true",
      "`false` on any node pauses automatic placement in the whole cluster."),
  REPLACE_AFTER(
      "placement.replace-after",
      Kind.DURATION,
      "30m",
      "How long a node may be silent before other nodes take its replicas."),
  GROUP_SIZE(
      "placement.group-size",
      Kind.SIZE,
      "8GiB",
      "Placement adds groups when they hold more keys and values than this on average."),
  FEATURE_LEVEL(
      "upgrade.feature-level",
      Kind.NUMBER,
      Integer.toString(FeatureLevel.LATEST),
      "The highest feature level that the node announces. A lower one holds back a new cluster and"
          + " `ctl upgrade finish`."),
  TLS_CERT(
      "tls.cert",
      Kind.TEXT,
      "(none)",
      "The absolute path of the node's certificate, in which `{id}` stands for its id. The three"
          + " files turn TLS on, and are reloaded when they change."),
  TLS_KEY("tls.key", Kind.TEXT, "(none)", "The path of its private key."),
  TLS_CA("tls.ca", Kind.TEXT, "(none)", "The path of the trusted CA certificates."),
  TLS_MODE(
      "tls.mode",
      Kind.TEXT,
      "(`required` once TLS is on)",
      "`required` refuses plaintext. `both` also accepts it, while a running cluster changes to TLS."),
  USERS_STALE_AFTER(
      "users.stale-after",
      Kind.DURATION,
      "10m",
      "How long the node serves users that neither the controller nor a majority of the nodes confirms."),
  INSECURE(
      "insecure",
      Kind.FLAG,
      "false",
      "Allows plaintext beyond loopback. Every host that reaches a port then has full access.");

  static final String VARIABLE_PREFIX = "FLOTILLA_";

  private final String path;
  private final Kind kind;
  private final String defaultValue;
  private final String description;

  Keys(String path, Kind kind, String defaultValue, String description) {
    this.path = path;
    this.kind = kind;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /** The type of a key's value. */
  public enum Kind {
    TEXT("text"),
    NUMBER("a whole number"),
    FLAG("true or false"),
    LIST("a list"),
    DURATION("a duration as in 100ms"),
    RANGE("a range of durations as in 400ms-800ms"),
    SIZE("a size as in 64MiB");

    private final String form;

    Kind(String form) {
      this.form = form;
    }

    public String form() {
      return form;
    }
  }

  public String path() {
    return path;
  }

  public Kind kind() {
    return kind;
  }

  /** The default as a file would write it, or a remark in parentheses. */
  public String defaultValue() {
    return defaultValue;
  }

  public String description() {
    return description;
  }

  /** The variable that overrides the key. */
  public String variable() {
    return VARIABLE_PREFIX + path.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  static Optional<Keys> of(String path) {
    return List.of(values()).stream().filter(key -> key.path.equals(path)).findFirst();
  }

  /** Whether {@code path} is a section, as {@code node} is. */
  static boolean isSection(String path) {
    return List.of(values()).stream().anyMatch(key -> key.path.startsWith(path + "."));
  }

  /** The key or section that was probably meant. */
  public static String nearest(String path) {
    // A known name in another section is usually indented wrongly.
    String name = path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    List<String> known =
        List.of(values()).stream()
            .flatMap(key -> key.path.contains(".") ? sectionAnd(key) : List.of(key.path).stream())
            .distinct()
            .toList();
    List<String> misplaced =
        known.stream().filter(each -> ("." + each).endsWith("." + name)).toList();
    return Spelling.nearest(path.toLowerCase(Locale.ROOT), misplaced.isEmpty() ? known : misplaced);
  }

  static String nearestVariable(String name) {
    return Spelling.nearest(name, List.of(values()).stream().map(Keys::variable).toList());
  }

  private static Stream<String> sectionAnd(Keys key) {
    return List.of(key.path.substring(0, key.path.indexOf('.')), key.path).stream();
  }
}
