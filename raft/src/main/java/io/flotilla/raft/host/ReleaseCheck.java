package io.flotilla.raft.host;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.Backoff;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.Caller.Result;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.HelloRequest;
import io.flotilla.internal.v1.HelloResponse;
import io.flotilla.internal.v1.ProfileRequest;
import io.flotilla.raft.transport.PeerLinks;
import java.util.Map;
import java.util.TreeSet;

/**
 * Keeps this node from working with nodes that are more than one release older. Owned by the loop.
 *
 * <p>From the level of the previous release on, such nodes refuse their own data directories. Below
 * it, the announced level proves nothing, because a setting may lower it. So this node asks its
 * peers, and refuses the frames of those whose answers lack what the previous release always sends.
 * If they are at least half of the known nodes, this node has skipped a release, and stops.
 */
final class ReleaseCheck {
  private static final int PREVIOUS_LEVEL = FeatureLevel.FIFTH;
  private static final String TOO_OLD =
      "release 0.4 or older, and this release works only beside 0.5; upgrade to 0.5.1 first";

  private static final long ASK_NANOS = 1_000_000_000L;
  private static final Backoff PAUSES = new Backoff(100_000_000L, 5_000_000_000L);

  private final NodeAccess node;
  private final PeerLinks links;
  private final Scope life;
  private final Caller caller;

  /** A silent node stays here until it answers as a newer release. */
  private final TreeSet<Integer> tooOld = new TreeSet<>();

  ReleaseCheck(NodeAccess node, PeerLinks links, Scope life) {
    this.node = node;
    this.links = links;
    this.life = life;
    this.caller = Caller.on(life, node.seams().rpc());
  }

  void start() {
    links.refuseFrom(tooOld::contains, "which runs " + TOO_OLD);
    PAUSES.repeat(life, this::round);
  }

  /** The profiles of releases 0.2 to 0.4 name no level. Release 0.1 has no profile. */
  private void round(Runnable again) {
    if (!node.level().isKnown()) {
      again.run();
    } else if (node.level().value() >= PREVIOUS_LEVEL) {
      tooOld.clear();
    } else {
      Map<Integer, String> peers = NodeAddress.clients(node.directory().all());
      caller.askAll(
          peers,
          InternalApi.Node.HELLO,
          HelloRequest.getDefaultInstance(),
          ASK_NANOS,
          hellos -> Result.responses(hellos).forEach(this::greeted));
      caller.askAll(
          peers,
          InternalApi.Node.PROFILE,
          ProfileRequest.getDefaultInstance(),
          ASK_NANOS,
          profiles -> {
            Result.responses(profiles)
                .forEach((peer, got) -> learn(peer, got.getStore(), got.getClusterLevel()));
            judge(again);
          });
    }
  }

  private void greeted(int peer, HelloResponse hello) {
    if (hello.getFeatureLevel() == 0) {
      learn(peer, hello.getStore(), 0);
    }
  }

  private void learn(int peer, long store, int namedLevel) {
    if (namedLevel > 0) {
      tooOld.remove(peer);
    } else if (node.find(peer).filter(known -> known.store() == store).isPresent()) {
      // Without the store, this could be a node of another cluster that has taken the address.
      tooOld.add(peer);
    }
  }

  private void judge(Runnable again) {
    if (2 * tooOld.size() < node.directory().all().size()) {
      again.run();
    } else if (!life.isClosed()) {
      node.listener().failed("nodes " + tooOld + " run " + TOO_OLD);
    }
  }
}
