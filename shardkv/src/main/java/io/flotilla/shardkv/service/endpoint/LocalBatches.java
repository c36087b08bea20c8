package io.flotilla.shardkv.service.endpoint;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.ForwardingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.client.request.PublicApi.Kv;

/**
 * The network of a client that runs on a node's loop. Its batches for that node need no socket, and
 * everything else goes to {@code inner}. Owned by the loop.
 */
record LocalBatches(Rpc inner, String self, StreamHandler batches) implements ForwardingRpc {
  @Override
  public RpcStream open(String address, String method, RpcStream.Listener listener) {
    if (!address.equals(self) || !method.equals(Kv.BATCH.name())) {
      return inner.open(address, method, listener);
    }
    return new End(batches.accept(new End(listener)));
  }

  /** Both listeners only queue a task for the loop, so an end may call them directly. */
  private record End(RpcStream.Listener other) implements RpcStream {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(ByteString frame) {
      other.onFrame(frame, () -> {});
    }

    @Override
    public void close() {
      other.onClosed(new RpcFailure(RpcFailure.Code.NO_ANSWER, "closed by the other side"));
    }
  }
}
