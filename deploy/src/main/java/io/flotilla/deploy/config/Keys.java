package io.flotilla.deploy.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Every key there is, and what it holds. */
enum Keys {
  CLUSTER("cluster", Kind.TEXT),
  NODE_ID("node.id", Kind.NUMBER),
  NODE_DIR("node.dir", Kind.TEXT),
  NODE_ZONE("node.zone", Kind.TEXT),
  NODE_ROLES("node.roles", Kind.LIST),
  LISTEN_CLIENT("listen.client", Kind.TEXT),
  LISTEN_PEER("listen.peer", Kind.TEXT),
  LISTEN_ADMIN("listen.admin", Kind.TEXT),
  ADVERTISE_CLIENT("advertise.client", Kind.TEXT),
  ADVERTISE_PEER("advertise.peer", Kind.TEXT),
  ADVERTISE_ADMIN_HOSTS("advertise.admin-hosts", Kind.LIST),
  CONTROLLERS("controllers", Kind.LIST),
  HEARTBEAT("raft.heartbeat", Kind.DURATION),
  ELECTION("raft.election", Kind.RANGE),
  PROFILE("raft.profile", Kind.TEXT),
  LEASE("raft.lease", Kind.FLAG),
  UNAPPLIED("limits.unapplied", Kind.SIZE),
  LOG_TAIL("limits.log-tail", Kind.SIZE),
  CHECKPOINT_LOG("limits.checkpoint-log", Kind.SIZE),
  WAITING_READS("limits.waiting-reads", Kind.NUMBER),
  DISK_RESERVE("limits.disk-reserve", Kind.SIZE),
  TLS_CERT("tls.cert", Kind.TEXT),
  TLS_KEY("tls.key", Kind.TEXT),
  TLS_CA("tls.ca", Kind.TEXT),
  INSECURE("insecure", Kind.FLAG);

  static final String VARIABLE_PREFIX = "FLOTILLA_";

  private final String path;
  private final Kind kind;

  Keys(String path, Kind kind) {
    this.path = path;
    this.kind = kind;
  }

  /** What a key holds. */
  enum Kind {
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

    String form() {
      return form;
    }
  }

  String path() {
    return path;
  }

  Kind kind() {
    return kind;
  }

  /** The variable that overrides the key. */
  String variable() {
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
  static String nearest(String path) {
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
