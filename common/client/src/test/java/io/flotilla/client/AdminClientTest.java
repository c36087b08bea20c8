package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Endpoints;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.admin.Maintenance;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.v1.StatusResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator gets while some nodes fail. */
final class AdminClientTest {
  private static final String REASON = "no leader of group 3 answers";

  /** One node refuses with a reason and the other is down. The reason is reported. */
  @Test
  void failureReportsTheNodesReason() {
    FakeCluster cluster = new FakeCluster(1, 1);
    ClientSeams real = cluster.seams();
    AdminClient admin =
        admin(
            new ClientSeams(
                real.loop(),
                new HalfDead(new RpcFailure(RpcFailure.Code.UNAVAILABLE, REASON)),
                real.random()),
            new Endpoints(List.of("alive:1", "dead:1"), real.random()),
            FakeCluster.SECOND);
    CompletableFuture<?> transfer = cluster.await(admin.transferLeader(3, 1));
    CompletionException thrown = catchThrowableOfType(CompletionException.class, transfer::join);
    assertThat(thrown.getCause()).hasMessage(REASON);
    assertThat(((FlotillaException) thrown.getCause()).code()).isEqualTo(Code.UNAVAILABLE);
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 3", "4, 1, 4", "5, 2, 4"})
  void concurrentReadsPassSilentNodesTogether(int nodes, int silent, int reads) {
    FakeCluster cluster = new FakeCluster(1, 1);
    ClientSeams real = cluster.seams();
    List<String> addresses =
        IntStream.rangeClosed(1, nodes).mapToObj(FakeCluster::address).toList();
    FirstAreSilent network = new FirstAreSilent(real.loop(), silent, new LinkedHashSet<>());
    AdminClient admin =
        admin(
            new ClientSeams(real.loop(), network, real.random()),
            new Endpoints(addresses, real.random()),
            10 * FakeCluster.SECOND);

    List<CompletableFuture<StatusResponse>> answers =
        Stream.generate(admin::status).limit(reads).toList();

    answers.forEach(answer -> assertThat(cluster.await(answer)).isCompleted());
    assertThat(network.asked()).hasSize(silent + 1);
  }

  /** The {@code silent} nodes that are asked first never answer. */
  private record FirstAreSilent(EventLoop loop, int silent, Set<String> asked) implements Rpc {
    @Override
    public void ask(
        String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
      asked.add(address);
      if (List.copyOf(asked).indexOf(address) < silent) {
        loop.schedule(
            timeoutNanos, () -> reply.fail(new RpcFailure(RpcFailure.Code.NO_ANSWER, "silent")));
      } else {
        reply.answer(ByteString.EMPTY);
      }
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      throw new AssertionError("an operator opens no stream");
    }
  }

  private record HalfDead(RpcFailure refusal) implements Rpc {
    @Override
    public void ask(
        String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
      reply.fail(
          address.startsWith("alive")
              ? refusal
              : new RpcFailure(RpcFailure.Code.UNSENT, "connection refused"));
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      throw new AssertionError("an operator opens no stream");
    }
  }

  private static AdminClient admin(ClientSeams seams, Endpoints endpoints, long deadlineNanos) {
    Maintenance core = new Maintenance(seams, endpoints, new PendingWork(seams.loop()));
    return new AdminClient(() -> core, deadlineNanos);
  }
}
