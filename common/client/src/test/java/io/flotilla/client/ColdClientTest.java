package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.client.host.ClientSeams;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client on a starved processor: connecting takes 20 s, and every answer takes 2.5 s. */
final class ColdClientTest {
  private static final long SECOND = FakeCluster.SECOND;
  private static final long CONNECT_NANOS = 20 * SECOND;
  private static final long WAIT_NANOS = 2 * SECOND;
  private static final long ANSWER_NANOS = 5 * SECOND / 2;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private final FakeCluster cluster = new FakeCluster(1, 1);
  private final ClientSeams seams = cluster.seams();

  @ParameterizedTest
  @ValueSource(strings = {"put", "get", "scan", "query", "pin"})
  void theFirstCallIsAnsweredWithinAMinute(String call) {
    assertThat(cluster.await(first(call, 60))).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "get", "scan", "query", "pin"})
  void aShortDeadlineIsUsedUpAndTheFailureNamesTheConnection(String call) {
    CompletableFuture<?> failed = cluster.await(first(call, 10));
    assertThat(cluster.simulation.now()).isBetween(10 * SECOND, 11 * SECOND);
    assertThatThrownBy(failed::join)
        .hasMessageContainingAll("deadline exceeded", "connecting to n1:1");
  }

  private CompletableFuture<?> first(String call, int seconds) {
    cluster.delayNanos = ANSWER_NANOS;
    FlotillaClient client =
        FlotillaClient.over(
            new ClientSeams(seams.loop(), new Starved(), seams.random()),
            ClientConfig.of(List.of("n1:1")).withDeadline(Duration.ofSeconds(seconds)));
    return switch (call) {
      case "put" -> client.put(KEY, KEY);
      case "get" -> client.get(KEY);
      case "scan" -> client.scan(Range.prefix(KEY).pageSize(1));
      case "query" -> client.admin().query(-1);
      default -> client.admin().pin(0);
    };
  }

  private final class Starved implements Rpc {
    @Override
    public void ask(String address, String method, ByteString request, long nanos, RpcReply reply) {
      if (cluster.simulation.now() < CONNECT_NANOS) {
        RpcFailure unsent = new RpcFailure(RpcFailure.Code.UNSENT, "connecting to " + address);
        seams.loop().schedule(Math.min(nanos, WAIT_NANOS), () -> reply.fail(unsent));
      } else if (nanos <= ANSWER_NANOS) {
        seams
            .loop()
            .schedule(nanos, () -> reply.fail(new RpcFailure(RpcFailure.Code.NO_ANSWER, "late")));
      } else {
        seams
            .loop()
            .schedule(
                ANSWER_NANOS,
                () -> seams.rpc().ask(address, method, request, nanos - ANSWER_NANOS, reply));
      }
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      return seams.rpc().open(address, method, listener);
    }
  }
}
