package io.flotilla.spring;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.AdminClient;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Codec;
import io.flotilla.embedded.FlotillaNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.springframework.util.FileSystemUtils;

/** The instances of a ledger, which differ only in their ids and addresses. */
final class Instances implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Path dir;
  private final List<Map<String, String>> settings;
  private final TreeMap<Integer, FlotillaNode> running = new TreeMap<>();
  private long transfers;

  Instances(Path dir, List<Map<String, String>> settings) {
    this.dir = dir;
    this.settings = settings;
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    for (long start = System.nanoTime(); !condition.getAsBoolean(); Thread.sleep(200)) {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PATIENCE);
    }
  }

  void configure(String key, String value) {
    settings.forEach(each -> each.put(key, value));
  }

  /** Starts or restarts instances with so many controllers, each once the one before is ready. */
  void start(int controllers, int... nodes) {
    for (int node : nodes) {
      launch(controllers, node);
      get(node).awaitReady(PATIENCE);
    }
  }

  void launch(int controllers, int... nodes) {
    configure(
        "controllers",
        settings.stream()
            .limit(controllers)
            .map(each -> each.get("node.id") + "=" + each.get("listen.client"))
            .collect(joining(",")));
    for (int node : nodes) {
      stop(node);
      running.put(node, FlotillaNode.start(settings.get(node - 1)));
    }
  }

  void stop(int... nodes) {
    for (int node : nodes) {
      Optional.ofNullable(running.remove(node)).ifPresent(FlotillaNode::close);
    }
  }

  void loseAllDisks() throws IOException {
    close();
    for (int node = 1; node <= settings.size(); node++) {
      FileSystemUtils.deleteRecursively(dir.resolve("node" + node));
    }
  }

  FlotillaNode get(int node) {
    return running.get(node);
  }

  AdminClient admin() {
    return running.firstEntry().getValue().client().withDeadline(PATIENCE).admin();
  }

  String endpoint(int node) {
    return " --timeout 60s --endpoints " + settings.get(node - 1).get("listen.client");
  }

  void awaitReplicas(int count) throws InterruptedException {
    await(() ->
        admin().query(-1).join().groups().values().stream()
                .allMatch(group -> group.nodes().size() == count)
            && admin().placement().join().getBalanced());
    assertThat(admin().placement().join().getReplicas()).isEqualTo(count);
  }

  /** Each instance moves 1 to a new account, and must then find all earlier transfers. */
  void transferAtEach() {
    for (FlotillaNode node : running.values()) {
      node.awaitReady(PATIENCE);
      var accounts =
          node.client().blocking().withDeadline(PATIENCE).typed("account/", Codec.TEXT, Codec.LONG);
      String payee = "payee" + transfers++;
      accounts.runAtomically(tx -> {
        tx.increment("bank", -1);
        tx.increment(payee, 1);
      });
      assertThat(accounts.get("bank")).contains(-transfers);
      assertThat(accounts.count(Range.prefix("payee"))).isEqualTo(transfers);
    }
  }

  @Override
  public void close() {
    running.values().forEach(FlotillaNode::close);
    running.clear();
  }
}
