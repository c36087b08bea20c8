package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Nesting;
import io.flotilla.v1.GroupStatusMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Started servers, their client, and the faults that a test asks for. Thread-safe. */
final class RunningCluster {
  /** Longer than a client's default, because build machines can be slow. */
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  private static final long POLL_MILLIS = 20;

  private final IsolatedServers servers = new IsolatedServers();
  private final List<String> endpoints = servers.endpoints();
  private final SortedSet<Integer> killed = new TreeSet<>();
  private final Nesting nesting;
  private volatile FlotillaClient client;

  RunningCluster(Nesting nesting) {
    this.nesting = nesting;
    try {
      servers.bootstrap();
      // Only now, because loading the client's classes would slow the servers' start.
      this.client = connect();
    } catch (RuntimeException failure) {
      servers.close();
      throw failure;
    }
  }

  List<String> endpoints() {
    return endpoints;
  }

  FlotillaClient client() {
    return client;
  }

  /** A test may have closed the client, as JUnit does with the arguments of a parameterized one. */
  synchronized void reconnectIfClosed() {
    // Only a closed client fails a new variant's flush.
    if (client.withWindow(1).flush().isCompletedExceptionally()) {
      client = connect();
    }
  }

  synchronized int leaderOf(ByteString key) {
    requireMajority();
    ShardMap map = map();
    int gid = map.shard(map.shardOf(key)).owner();
    return await(
        "group " + gid + " has no leader",
        () ->
            client.admin().status().join().getGroupsList().stream()
                .filter(group -> group.getGid() == gid)
                .map(GroupStatusMessage::getLeader)
                .filter(node -> node != 0 && !killed.contains(node))
                .findFirst());
  }

  synchronized void kill(int node) {
    requireNode(node);
    servers.kill(node);
    killed.add(node);
  }

  synchronized void restart(int node) {
    kill(node);
    servers.restart(node);
    killed.remove(node);
  }

  synchronized int moveShard(ByteString key) {
    requireMajority();
    ShardMap map = map();
    int shard = map.shardOf(key);
    int to =
        map.groups().keySet().stream()
            .filter(gid -> gid != map.shard(shard).owner())
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the cluster has no other group"));
    client.admin().move(shard, to).join();
    return await(
        "shard " + shard + " has not reached group " + to,
        () -> Optional.of(map().shard(shard).owner()).filter(owner -> owner == to));
  }

  synchronized void close() {
    client.close();
    servers.close();
  }

  private FlotillaClient connect() {
    return FlotillaClient.connect(
        ClientConfig.of(endpoints).withDeadline(DEADLINE).withNesting(nesting));
  }

  private ShardMap map() {
    return client.admin().query(-1).join();
  }

  private void requireNode(int node) {
    if (node < 1 || node > endpoints.size()) {
      throw new IllegalArgumentException(
          "the nodes are 1 to " + endpoints.size() + ", not " + node);
    }
  }

  private void requireMajority() {
    if (2 * killed.size() >= endpoints.size()) {
      throw new IllegalStateException("no majority: restart one of the killed nodes " + killed);
    }
  }

  private static int await(String problem, Supplier<Optional<Integer>> poll) {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < DEADLINE.toNanos()) {
      Optional<Integer> result = poll.get();
      if (result.isPresent()) {
        return result.get();
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while " + problem, stop);
      }
    }
    throw new IllegalStateException(problem + " after " + DEADLINE.toSeconds() + " s");
  }
}
