package io.flotilla.deploy.config;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.raft.RaftConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes the keys and their values. docs/reference/configuration.md holds the same descriptions.
 */
public final class ConfigReference {
  private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB");
  private static final int KIB = 1024;

  private ConfigReference() {}

  /** The value in force for every key, as {@code --set} takes it. It contains no secret. */
  public static SortedMap<String, String> effective(ServerConfig config) {
    SortedMap<String, String> values = new TreeMap<>();
    for (Keys key : Keys.values()) {
      String value = value(key, config).toString();
      if (!value.isEmpty()) {
        values.put(key.path(), value);
      }
    }
    return values;
  }

  /** The keys of a section, or one key, or all keys if {@code path} is empty. */
  public static List<Keys> below(String path) {
    return Arrays.stream(Keys.values())
        .filter(key -> path.isEmpty() || (key.path() + ".").startsWith(path + "."))
        .toList();
  }

  private static Object value(Keys key, ServerConfig config) {
    RaftConfig raft = config.raft();
    ServerConfig.Listen listen = config.listen();
    return switch (key) {
      case CLUSTER -> config.cluster();
      case NODE_ID -> config.node();
      case NODE_DIR -> config.dir();
      case NODE_COUNT -> config.process().nodes().size();
      case NODE_SIBLINGS ->
          config.process().nodes().stream().filter(each -> each.id() != config.node()).toList();
      case NODE_ZONE -> config.zone();
      case NODE_HOST -> config.placement().host();
      case NODE_ROLES -> config.roles().toString().toLowerCase(Locale.ROOT);
      case COMPRESSION -> config.compresses();
      case LISTEN_CLIENT -> listen.client();
      case REFLECTION -> listen.hasReflection();
      case LISTEN_PEER -> listen.peer();
      case LISTEN_ADMIN -> listen.admin();
      case LISTEN_REDIS -> config.redis().single().map(HostPort::toString).orElse("off");
      case LISTEN_REDIS_CLUSTER -> config.redis().cluster().map(HostPort::toString).orElse("off");
      case ADVERTISE_REDIS_CLUSTER ->
          config.redis().advertised().map(HostPort::toString).orElse("");
      case ADVERTISE_CLIENT -> config.advertised().client();
      case ADVERTISE_PEER -> config.advertised().peer();
      case ADVERTISE_ADMIN_HOSTS -> config.advertised().adminHosts();
      case REDIS_ORDERED_PIPELINES -> config.redis().isOrdered();
      case REDIS_FLUSH_ALL -> config.redis().mayFlushAll();
      case REDIS_IDLE_TIMEOUT -> Durations.exact(config.redis().idleNanosMax());
      case CONTROLLERS -> List.copyOf(config.controllers().entrySet());
      case HEARTBEAT -> Durations.exact(raft.heartbeatNanos());
      case ELECTION ->
          Durations.exact(raft.electionMinNanos()) + "-" + Durations.exact(raft.electionMaxNanos());
      case LEASE -> raft.leases();
      case MEMORY -> config.memoryBytes().map(ConfigReference::size).orElse("");
      case UNAPPLIED -> size(raft.maxUnappliedBytes());
      case LOG_TAIL -> size(raft.tailBytes());
      case CHECKPOINT_LOG -> size(raft.checkpointLogBytes());
      case WAITING_READS -> raft.maxWaitingReads();
      case WATCH_HISTORY -> size(config.watchHistoryBytes());
      case FEED_HISTORY_SIZE -> config.feedHistoryBytes().map(ConfigReference::size).orElse("");
      case FEED_HISTORY_AGE -> Durations.exact(config.feedHistoryAge().toNanos());
      case FEED_PREVIOUS_VALUES -> prefixes(config.previousPrefixes());
      case DISK -> size(config.diskBytes());
      case DISK_RESERVE -> size(config.diskReserveBytes());
      case LOGIN_CONNECTIONS -> listen.limits().connections();
      case LOGIN_BYTES -> size(listen.limits().bytes());
      case LOGIN_TIMEOUT -> Durations.exact(listen.limits().timeoutNanos());
      case LOG_LEVEL -> config.log().level();
      case LOG_FORMAT -> config.log().format();
      case SLOW_OPERATION -> Durations.exact(config.slowOperationNanos());
      case PLACEMENT_AUTO -> config.placement().isAuto();
      case REPLACE_AFTER -> Durations.exact(config.placement().replaceAfterNanos());
      case GROUP_SIZE -> size(config.placement().groupBytes());
      case FEATURE_LEVEL -> config.featureLevel();
      case USER_REQUESTS -> config.users().requestsPerSecond();
      case PASSWORD_DELAY -> Durations.exact(config.users().passwordDelayNanos());
      case USERS_STALE_AFTER -> Durations.exact(config.users().staleAfterNanos());
      case TLS_CERT -> config.tls().map(tls -> tls.files().cert().toString()).orElse("");
      case TLS_KEY -> config.tls().map(tls -> tls.files().key().toString()).orElse("");
      case TLS_CA -> config.tls().map(tls -> tls.files().ca().toString()).orElse("");
      case TLS_MODE -> config.tls().map(TlsConfig::mode).orElse("");
      case INSECURE -> isInsecure(config);
      // The profile shows in heartbeat and election.
      case PROFILE -> "";
    };
  }

  private static boolean isInsecure(ServerConfig config) {
    ServerConfig.Listen listen = config.listen();
    return !config.requiresTls()
        && !Stream.concat(
                Stream.of(listen.client(), listen.peer(), listen.admin()),
                config.redis().addresses())
            .allMatch(HostPort::isLoopback);
  }

  /** No prefixes look like a missing setting. */
  private static String prefixes(List<String> prefixes) {
    return prefixes.isEmpty()
        ? ""
        : prefixes.stream().map(each -> each.isEmpty() ? "\"\"" : each).toList().toString();
  }

  private static String size(long bytes) {
    long count = bytes;
    int unit = 0;
    while (count > 0 && count % KIB == 0 && unit + 1 < SIZE_UNITS.size()) {
      count /= KIB;
      unit++;
    }
    return count + SIZE_UNITS.get(unit);
  }
}
