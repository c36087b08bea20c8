package io.flotilla.bench.simulation.cluster;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.ForwardingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.BatchResponse;
import java.util.function.Consumer;

/** Shows the whole frames of a client's batches to a tap, which may change them. */
public record TappedBatches(Rpc inner, Tap tap) implements ForwardingRpc {
  /** Sees the frames to and from the node at {@code address}. */
  public interface Tap {
    default BatchRequest sent(String address, BatchRequest frame) {
      return frame;
    }

    /** Calls {@code deliver} at most once, now or later. */
    void received(String address, BatchResponse frame, Consumer<BatchResponse> deliver);
  }

  @Override
  public RpcStream open(String address, String method, RpcStream.Listener client) {
    if (!method.equals(ClientSeams.BATCH)) {
      return inner.open(address, method, client);
    }
    return new Requests(
        address, inner.open(address, method, new Responses(address, client, tap)), tap);
  }

  private record Requests(String address, RpcStream stream, Tap tap) implements RpcStream {
    @Override
    public boolean isReady() {
      return stream.isReady();
    }

    @Override
    public void send(ByteString frame) {
      stream.send(
          tap.sent(address, InterceptedRpc.parse(BatchRequest.parser(), frame)).toByteString());
    }

    @Override
    public void close() {
      stream.close();
    }
  }

  private record Responses(String address, RpcStream.Listener client, Tap tap)
      implements RpcStream.Listener {
    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      taken.run();
      tap.received(
          address,
          InterceptedRpc.parse(BatchResponse.parser(), frame),
          passed -> client.onFrame(passed.toByteString(), () -> {}));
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
