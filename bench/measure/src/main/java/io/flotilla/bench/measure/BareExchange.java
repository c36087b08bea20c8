package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcWire;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.WireLimits;
import io.flotilla.base.rpc.Wire;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.bench.load.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Only the messages and syncs of a put, without a store, one at a time. The three servers run in
 * this process. This is the lower bound for the latency of a put on this machine.
 */
final class BareExchange implements Target, Wire.Listener {
  private static final int MESSAGE_BYTES = 256;

  private final NetworkLoop loop = new NetworkLoop("bare-client", this::fail);
  private final GrpcWire wire;
  private final String leaderAddress;
  private volatile CompletableFuture<Void> answer = new CompletableFuture<>();
  private long asked;

  private BareExchange(Site site) throws IOException, DiskException {
    site.own(loop);
    wire = site.own(GrpcWire.open(Site.HOST, 0, WireLimits.DEFAULT, loop, this::fail));
    Disk disk = FileDisk.open(site.directory("bare"));
    BareServer leader = site.own(new BareServer(disk, "leader", this::fail));
    leaderAddress = leader.address();
    List<String> followers = new ArrayList<>();
    for (String name : List.of("first", "second")) {
      BareServer follower = site.own(new BareServer(disk, name, this::fail));
      follower.serve(leaderAddress, List.of());
      followers.add(follower.address());
    }
    leader.serve(wire.address(), followers);
    wire.listen(this);
  }

  static Store start(Site site) throws IOException, DiskException {
    return new Store("bare exchange", List.of(), List.of(new BareExchange(site)));
  }

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    throw new UnsupportedOperationException("the bare exchange stores nothing");
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    CompletableFuture<Void> next = new CompletableFuture<>();
    answer = next;
    loop.execute(() -> wire.send(leaderAddress, BareServer.frameOf(++asked, MESSAGE_BYTES)));
    return next;
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    taken.run();
    answer.complete(null);
  }

  @Override
  public void onDown(String address) {
    fail(new IOException(address + " has gone"));
  }

  private void fail(Throwable failure) {
    answer.completeExceptionally(failure);
  }
}
