package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.ForwardingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.bench.simulation.cluster.InterceptedRpc;
import io.flotilla.client.request.PublicApi;
import io.flotilla.sim.Simulation;
import io.flotilla.v1.BatchResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The network of a client that holds a lock. It notes when each successful renewal was sent, and
 * can starve the lease.
 */
final class Renewals {
  private final Simulation simulation;
  private final BiConsumer<Long, Long> onRenewed;
  private long delayNanos;
  private int passing = Integer.MAX_VALUE;

  /**
   * @param onRenewed gets the id of a lease, and when its grant or keep-alive was sent
   */
  Renewals(Simulation simulation, BiConsumer<Long, Long> onRenewed) {
    this.simulation = simulation;
    this.onRenewed = onRenewed;
  }

  /** Delays the next {@code slow} keep-alives, and loses those after them. */
  void starve(int slow, long nanos) {
    passing = slow;
    delayNanos = nanos;
  }

  void repair() {
    starve(Integer.MAX_VALUE, 0);
  }

  Rpc around(Rpc rpc) {
    return new ForwardingRpc() {
      @Override
      public Rpc inner() {
        return rpc;
      }

      @Override
      public RpcStream open(String address, String method, RpcStream.Listener listener) {
        if (!method.equals(PublicApi.Kv.BATCH.name())) {
          return rpc.open(address, method, listener);
        }
        Calls calls = new Calls(listener);
        return new InterceptedRpc(rpc, calls).open(address, method, calls);
      }
    };
  }

  /** Both directions of one stream. */
  private final class Calls implements InterceptedRpc.Interceptor, RpcStream.Listener {
    private final RpcStream.Listener client;
    private final Map<Long, Long> sentNanos = new TreeMap<>();

    Calls(RpcStream.Listener client) {
      this.client = client;
    }

    @Override
    public void intercept(Operation operation, Consumer<Operation> send) {
      if (operation.hasLease() && !operation.getLease().hasRevoke()) {
        sentNanos.put(operation.getCall(), simulation.now());
      }
      if (!operation.getLease().hasKeepAlive()) {
        send.accept(operation);
      } else if (passing-- > 0) {
        simulation.at(delayNanos, "keep-alive", () -> send.accept(operation));
      }
    }

    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      try {
        for (Outcome outcome : BatchResponse.parseFrom(frame).getOutcomesList()) {
          Long sent = sentNanos.remove(outcome.getCall());
          if (sent != null && outcome.getLease().getId() != 0) {
            onRenewed.accept(outcome.getLease().getId(), sent);
          }
        }
      } catch (InvalidProtocolBufferException malformed) {
        throw new AssertionError("malformed batch", malformed);
      }
      client.onFrame(frame, taken);
    }

    @Override
    public void onReady() {
      client.onReady();
    }

    @Override
    public void onClosed(RpcFailure reason) {
      client.onClosed(reason);
    }
  }
}
