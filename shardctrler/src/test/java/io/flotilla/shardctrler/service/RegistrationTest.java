package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.Scope;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardctrler.routing.ControllerBackend;
import io.flotilla.shardctrler.routing.ControllerForwarder;
import io.flotilla.shardctrler.routing.ControllerRouter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node retries and repeats its registration. */
final class RegistrationTest {
  private final SimControllers cluster = new SimControllers(41);
  private final SimServer server = cluster.servers.get(3);
  private Optional<RpcFailure> refusal = Optional.empty();
  private int asked;

  @BeforeEach
  void register() {
    NodeAccess node = cluster.groups.nodes.get(4);
    ControllerForwarder none =
        new ControllerForwarder(
            node.seams().loop(), node.seams().rpc(), List::of, ControllerService::isQuery);
    ControllerRouter router = new ControllerRouter(node.seams().loop(), new Controller(), none);
    node.seams()
        .loop()
        .execute(
            new Registration(node, new Scope(node.seams().loop()), router.caller(), "")::start);
  }

  @Test
  void refusedNodeReportsTheReasonAndRetries() {
    refuse(RpcFailure.Code.INVALID_ARGUMENT, "this is cluster other");
    cluster.simulation.runFor(10 * SECOND);
    assertThat(server.refusals()).containsOnly("this is cluster other");
    refuse(RpcFailure.Code.UNAVAILABLE, "no leader");
    cluster.simulation.runFor(SECOND);
    int soFar = server.refusals().size();
    cluster.simulation.runFor(10 * SECOND);
    assertThat(server.refusals()).hasSize(soFar);
    refuse(RpcFailure.Code.INVALID_ARGUMENT, "there are 1024 nodes already");
    cluster.simulation.runFor(10 * SECOND);
    assertThat(server.refusals()).endsWith("there are 1024 nodes already");
  }

  @Test // a delayed registration from before a restart may be applied later
  @Tag("slow")
  void registrationIsRepeatedAtGrowingIntervals() {
    cluster.simulation.runFor(10 * SECOND);
    int soon = asked;
    assertThat(soon).isGreaterThanOrEqualTo(3);
    cluster.simulation.runFor(1_000 * SECOND);
    assertThat(asked - soon).isBetween(5, 7);
  }

  private void refuse(RpcFailure.Code code, String why) {
    refusal = Optional.of(new RpcFailure(code, why));
  }

  private final class Controller implements ControllerBackend {
    @Override
    public boolean leads() {
      return true;
    }

    @Override
    public String leaderAddress() {
      return "";
    }

    @Override
    public void serve(Call call, RpcReply reply) {
      asked++;
      refusal.ifPresentOrElse(reply::fail, () -> reply.answer(ByteString.EMPTY));
    }
  }
}
