package io.flotilla.deploy.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.internal.v1.HelloResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The name that {@code init} gives a cluster, and its wait for the nodes. */
final class ClusterBootstrapTest {
  private final List<String> initialized = new ArrayList<>();
  private String existing = "";
  private int refusals;

  @Test
  void theNameComesFromTheOptionOrTheConfigurationOrIsTheDefault() {
    assertThat(init("given", "", "given")).startsWith("given-");
    assertThat(init("", "", "prod eu")).startsWith("prod eu-");
    assertThat(init("", "", "")).startsWith("flotilla-");
  }

  @Test
  void namesThatDifferChangeNothing() {
    assertThatThrownBy(() -> init("", "prod", "test"))
        .isInstanceOf(BootstrapFailure.class)
        .hasMessageContainingAll("node 2", "'cluster: test'", "'prod'");
    assertThatThrownBy(() -> init("given", "prod", "prod"))
        .hasMessageContainingAll("node 1", "'cluster: prod'", "'given'");
    assertThatThrownBy(() -> init("", "x".repeat(113))).hasMessageContaining("112 characters");
    assertThat(initialized).isEmpty();
  }

  @Test
  void initCanBeRepeatedOnAClusterOfAnotherName() {
    existing = init("", "", "");

    assertThat(init("", "prod", "prod")).isEqualTo(existing);
  }

  @Test
  void aStartingNodeIsAwaitedUntilTheTimeout() {
    TreeMap<Integer, String> controllers = new TreeMap<>(Map.of(1, "1"));
    Nodes nodes = new Nodes(new String[] {""});
    List<String> reasons = new ArrayList<>();
    refusals = 2;
    new ClusterBootstrap(nodes, new SplittableRandom(1), TimeUnit.MINUTES.toNanos(1))
        .awaitAnswers(controllers, reasons::add);
    assertThat(refusals).isZero();
    assertThat(reasons).containsExactly("node 1 at 1 does not respond (connection refused)");

    refusals = Integer.MAX_VALUE;
    ClusterBootstrap impatient = new ClusterBootstrap(nodes, new SplittableRandom(1), 1);
    assertThatThrownBy(() -> impatient.awaitAnswers(controllers, reasons::add))
        .hasMessageContaining("connection refused")
        .isInstanceOfSatisfying(
            BootstrapFailure.class,
            failure -> assertThat(failure.kind()).isEqualTo(BootstrapFailure.Kind.SILENT));
  }

  private String init(String option, String... configured) {
    TreeMap<Integer, String> controllers = new TreeMap<>();
    for (int id = 1; id <= configured.length; id++) {
      controllers.put(id, Integer.toString(id));
    }
    return new ClusterBootstrap(new Nodes(configured), new SplittableRandom(1), 1)
        .carryOut(new ClusterBootstrap.Plan(option, controllers, 16, 1));
  }

  /** Controllers whose addresses are their ids. */
  private final class Nodes implements Rpc {
    private final String[] names;

    Nodes(String[] names) {
      this.names = names;
    }

    @Override
    public void ask(
        String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
      if (refusals > 0) {
        refusals--;
        reply.fail(new RpcFailure(RpcFailure.Code.UNSENT, "connection refused"));
        return;
      }
      if (method.endsWith("/Init")) {
        initialized.add(address);
        reply.answer(ByteString.EMPTY);
        return;
      }
      int id = Integer.parseInt(address);
      reply.answer(
          HelloResponse.newBuilder()
              .setNode(id)
              .setController(true)
              .setCluster(existing)
              .setClusterName(names[id - 1])
              .build()
              .toByteString());
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      throw new UnsupportedOperationException();
    }
  }
}
