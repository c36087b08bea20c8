package io.flotilla.raft.host;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.HelloRequest;
import io.flotilla.internal.v1.HelloResponse;
import io.flotilla.raft.transport.PeerDirectory;

/**
 * Lets controller nodes find each other after their addresses have changed. At its start each sends
 * its id and addresses to every configured controller, until that responds with its own.
 *
 * <p>Other nodes are found through the controller's state. That cannot work for controllers: their
 * stored addresses may be stale, and updating them needs a quorum. Owned by the loop.
 */
final class PeerDiscovery {
  static final String HELLO = "flotilla.internal.v1.Node/Hello";

  private static final long ASK_NANOS = 1_000_000_000L;
  private static final long RETRY_NANOS_MIN = 100_000_000L;
  private static final long RETRY_NANOS_MAX = 2_000_000_000L;

  private final Seams seams;
  private final String cluster;
  private final NodeAddress self;
  private final PeerDirectory directory;
  private final ByteString request;
  private boolean isStopped;

  PeerDiscovery(Seams seams, String cluster, NodeAddress self, PeerDirectory directory) {
    this.seams = seams;
    this.cluster = cluster;
    this.self = self;
    this.directory = directory;
    this.request =
        HelloRequest.newBuilder()
            .setCluster(cluster)
            .setNode(IdentityFile.voter(self))
            .build()
            .toByteString();
  }

  /** Announces this node at the client addresses {@code controllers}, which may include its own. */
  void start(Iterable<String> controllers) {
    for (String each : controllers) {
      if (!each.equals(self.client())) {
        new Visit(each).ask();
      }
    }
  }

  void stop() {
    isStopped = true;
  }

  /** Handles a Hello request, which may identify its sender. */
  void heard(Call call) {
    try {
      HelloRequest hello = HelloRequest.parseFrom(call.request());
      if (hello.hasNode()) {
        meet(hello.getCluster(), IdentityFile.address(hello.getNode()));
      }
    } catch (InvalidProtocolBufferException malformed) {
      seams.meter().count("flotilla_raft_introductions_refused_total", 1);
    }
  }

  /**
   * Accepts any node of the cluster, even with a new store: a store holds only replicas that their
   * groups have admitted.
   */
  private void meet(String theirs, NodeAddress address) {
    boolean isKnown = directory.find(address.node()).isPresent();
    boolean isReachable = !address.client().isEmpty() && !address.peer().isEmpty();
    if (theirs.equals(cluster) && isKnown && isReachable && address.node() != self.node()) {
      directory.introduce(address);
    }
  }

  /** The requests to one address. */
  private final class Visit implements RpcReply {
    private final String address;
    private long retryNanos = RETRY_NANOS_MIN;

    Visit(String address) {
      this.address = address;
    }

    void ask() {
      if (!isStopped) {
        seams.rpc().ask(address, HELLO, request, ASK_NANOS, this);
      }
    }

    @Override
    public void answer(ByteString response) {
      seams.loop().execute(() -> answered(response));
    }

    @Override
    public void fail(RpcFailure failure) {
      seams.loop().execute(this::askLater);
    }

    private void answered(ByteString response) {
      try {
        HelloResponse hello = HelloResponse.parseFrom(response);
        meet(
            hello.getCluster(),
            new NodeAddress(hello.getNode(), hello.getStore(), hello.getClient(), hello.getPeer()));
        if (!hello.getCluster().equals(cluster)) {
          askLater();
        }
      } catch (InvalidProtocolBufferException malformed) {
        askLater();
      }
    }

    private void askLater() {
      seams.loop().schedule(retryNanos, this::ask);
      retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
    }
  }
}
