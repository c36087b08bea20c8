package io.flotilla.bench.simulation.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.ForwardingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.Operation;
import java.util.function.Consumer;

/** Passes each batched operation of a client to an interceptor, which may change or delay it. */
public record InterceptedRpc(Rpc inner, Interceptor interceptor) implements ForwardingRpc {
  /** Calls {@code send} once, now or later. */
  public interface Interceptor {
    void intercept(Operation operation, Consumer<Operation> send);
  }

  @Override
  public RpcStream open(String address, String method, RpcStream.Listener listener) {
    RpcStream stream = inner.open(address, method, listener);
    return method.equals(PublicApi.Kv.BATCH.name()) ? new Batches(stream, interceptor) : stream;
  }

  private record Batches(RpcStream stream, Interceptor interceptor) implements RpcStream {
    @Override
    public boolean isReady() {
      return stream.isReady();
    }

    @Override
    public void send(ByteString frame) {
      try {
        BatchRequest batch = BatchRequest.parseFrom(frame);
        batch
            .getOperationsList()
            .forEach(operation -> interceptor.intercept(operation, this::sendAlone));
        if (batch.getOperationsCount() == 0 || batch.getCancelledCount() > 0) {
          stream.send(batch.toBuilder().clearOperations().build().toByteString());
        }
      } catch (InvalidProtocolBufferException malformed) {
        throw new AssertionError("malformed batch", malformed);
      }
    }

    private void sendAlone(Operation operation) {
      stream.send(BatchRequest.newBuilder().addOperations(operation).build().toByteString());
    }

    @Override
    public void close() {
      stream.close();
    }
  }
}
