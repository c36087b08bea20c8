package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.bench.load.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One connection to a {@link BareLoop}. It sends the key of one call at a time. */
final class BareClient implements Target, ByteStream.Listener {
  private record Call(ByteString key, CompletableFuture<Optional<ByteString>> answer) {}

  private final NetworkLoop loop;
  private final ByteStream socket;
  private final ArrayDeque<Call> calls = new ArrayDeque<>();

  private BareClient(NetworkLoop loop, ByteStream socket) {
    this.loop = loop;
    this.socket = socket;
  }

  /** Starts the server, and connects {@code count} clients that share a thread. */
  static Store start(Site site, int count) throws Exception {
    int port = Site.freeBase(0);
    ProcessBuilder command =
        new ProcessBuilder(
            Site.JAVA,
            "-XX:+UseSerialGC",
            "-XX:-UseDynamicNumberOfCompilerThreads",
            "-cp",
            System.getProperty("java.class.path"),
            BareLoop.class.getName(),
            String.valueOf(port));
    ProcessHandle server = site.start("bare-loop", command).toHandle();
    site.await("the bare loop listens", () -> Site.isListening(port));
    NetworkLoop loop = site.own(new NetworkLoop("bare-clients", Throwable::printStackTrace));
    GrpcRpc sockets = site.own(new GrpcRpc(RpcLimits.DEFAULT, loop));
    List<Target> clients = new ArrayList<>();
    while (clients.size() < count) {
      clients.add(connect(sockets, loop, Site.HOST + ":" + port).join());
    }
    return new Store("bare socket loop", List.of(server), clients);
  }

  private static CompletableFuture<Target> connect(
      GrpcRpc sockets, NetworkLoop loop, String address) {
    CompletableFuture<Target> connected = new CompletableFuture<>();
    ByteStream.Acceptor acceptor =
        socket -> {
          BareClient client = new BareClient(loop, socket);
          connected.complete(client);
          return client;
        };
    loop.execute(
        () ->
            sockets.dial(
                address,
                acceptor,
                failure -> connected.completeExceptionally(new IOException(failure.message()))));
    return connected;
  }

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    Call call = new Call(key, new CompletableFuture<>());
    loop.execute(
        () -> {
          calls.add(call);
          if (calls.size() == 1) {
            socket.write(key);
          }
        });
    return call.answer();
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return get(key).thenAccept(answer -> {});
  }

  /** An answer is one small write, which the loopback interface does not split. */
  @Override
  public void onBytes(ByteBuffer bytes) {
    Call answered = calls.remove();
    if (!calls.isEmpty()) {
      socket.write(calls.element().key());
    }
    answered.answer().complete(Optional.of(ByteString.copyFrom(bytes)));
  }

  @Override
  public void onWritable() {}

  @Override
  public void onEnd() {
    socket.close();
  }

  @Override
  public void onClosed() {
    calls.forEach(call -> call.answer().completeExceptionally(new IOException("closed")));
  }
}
