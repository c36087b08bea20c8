package io.flotilla.sim.base.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.sim.contract.RealTime;
import io.flotilla.sim.contract.RpcStreamContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams that ask for frames keep the contract on real sockets, also at a port without them. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class FramedSocketsTest extends RpcStreamContract {
  @Parameter boolean acceptsFrames;

  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final NetworkLoop loop = new NetworkLoop("frames", fatal::add);
  private final GrpcRpc grpc = new GrpcRpc(RpcLimits.DEFAULT, loop);
  private final GrpcServerHost host = new GrpcServerHost("127.0.0.1", 0, RpcLimits.DEFAULT, loop);

  @AfterEach
  void close() {
    grpc.close();
    host.kill();
    loop.close();
    assertThat(fatal).isEmpty();
  }

  @Override
  protected String serve(Consumer<RpcServer> bindings) {
    bindings.accept(
        new RpcServer() {
          @Override
          public void bind(String method, RpcHandler handler) {
            host.bind(method, handler);
          }

          @Override
          public void bindStream(String method, StreamHandler handler) {
            host.bindStream(method, stream -> handler.accept(new OnLoop(stream)));
            if (acceptsFrames) {
              host.acceptFrames(method);
            }
          }
        });
    try {
      host.open();
    } catch (IOException taken) {
      throw new UncheckedIOException(taken);
    }
    return host.address();
  }

  @Override
  protected void stop(String address) {
    host.kill();
  }

  @Override
  protected String deadAddress() {
    return GrpcWorld.deadAddress();
  }

  @Override
  protected Rpc rpc() {
    return new Rpc() {
      @Override
      public void ask(
          String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
        grpc.ask(address, method, request, timeoutNanos, reply);
      }

      @Override
      public RpcStream open(String address, String method, RpcStream.Listener listener) {
        return new OnLoop(get(() -> grpc.withFrames(method).open(address, method, listener)));
      }
    };
  }

  @Override
  protected void await(BooleanSupplier condition) {
    RealTime.await(condition);
  }

  private <T> T get(Supplier<T> task) {
    return loop.inLoop() ? task.get() : CompletableFuture.supplyAsync(task, loop::execute).join();
  }

  /** Lets the test's thread use a stream. */
  private final class OnLoop implements RpcStream {
    private final RpcStream stream;

    OnLoop(RpcStream stream) {
      this.stream = stream;
    }

    @Override
    public boolean isReady() {
      return get(stream::isReady);
    }

    @Override
    public void send(ByteString frame) {
      loop.execute(() -> stream.send(frame));
    }

    @Override
    public void close() {
      loop.execute(stream::close);
    }

    @Override
    public void fail(RpcFailure failure) {
      loop.execute(() -> stream.fail(failure));
    }
  }
}
