package io.flotilla.deploy.compat;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.GrpcRpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcLimits;
import io.flotilla.base.rpc.RpcReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends unary gRPC calls to one node as bytes, and waits for their answers. */
final class RawClient implements AutoCloseable {
  static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT);
  private final String endpoint;

  RawClient(String endpoint) {
    this.endpoint = endpoint;
  }

  /** Repeats the call while it cannot be sent: a loaded machine connects slowly. */
  ByteString ask(String method, ByteString request) {
    long start = System.nanoTime();
    while (true) {
      try {
        return askOnce(method, request).join();
      } catch (CompletionException wrapped) {
        Failed failed = (Failed) wrapped.getCause();
        if (failed.code() != RpcFailure.Code.UNSENT) {
          throw failed;
        }
        if (System.nanoTime() - start > TIMEOUT_NANOS) {
          throw new IllegalStateException("cannot reach " + endpoint, failed);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  @Override
  public void close() {
    rpc.close();
  }

  private CompletableFuture<ByteString> askOnce(String method, ByteString request) {
    CompletableFuture<ByteString> answer = new CompletableFuture<>();
    rpc.ask(
        endpoint,
        method,
        request,
        TIMEOUT_NANOS,
        new RpcReply() {
          @Override
          public void answer(ByteString response) {
            answer.complete(response);
          }

          @Override
          public void fail(RpcFailure failure) {
            answer.completeExceptionally(new Failed(failure));
          }
        });
    return answer;
  }

  /** The call ended with an error status. */
  static final class Failed extends RuntimeException {
    private final RpcFailure.Code code;

    Failed(RpcFailure failure) {
      super(failure.toString());
      this.code = failure.code();
    }

    RpcFailure.Code code() {
      return code;
    }
  }
}
