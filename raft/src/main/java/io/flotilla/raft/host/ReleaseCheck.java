package io.flotilla.raft.host;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.Backoff;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.Caller.Result;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.HealthRequest;
import io.flotilla.internal.v1.HelloRequest;
import io.flotilla.internal.v1.HelloResponse;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ProfileRequest;
import io.flotilla.raft.transport.PeerLinks;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps this node from working with releases that lack the previous level. Owned by the loop.
 *
 * <p>From that level on, such nodes refuse their own data directories. Below it, the announced
 * level proves nothing, because a setting may lower it. So this node asks its peers, and refuses
 * the frames of those that name an older release, or whose answers lack what all later ones send.
 * If they are at least half of the known nodes, this node has skipped a release, and stops.
 */
final class ReleaseCheck {
  /** Release 0.N introduced level N. */
  private static final int PREVIOUS_LEVEL = FeatureLevel.LATEST - 1;

  private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\..*");
  private static final String TOO_OLD =
      String.format(
          Locale.ROOT,
          "release 0.%d or older, and cannot work with this release; upgrade to 0.%d first",
          PREVIOUS_LEVEL - 1,
          PREVIOUS_LEVEL);

  private static final long ASK_NANOS = 1_000_000_000L;
  private static final Backoff PAUSES = new Backoff(100_000_000L, 5_000_000_000L);

  private final NodeAccess node;
  private final PeerLinks links;
  private final Scope life;
  private final Caller caller;

  // A silent node stays in these until it answers as a newer release.
  private final TreeSet<Integer> withoutLevel = new TreeSet<>();
  private final TreeSet<Integer> ofOldRelease = new TreeSet<>();
  private final Set<Integer> tooOld = Sets.union(withoutLevel, ofOldRelease);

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
      withoutLevel.clear();
      ofOldRelease.clear();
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
    } else if (hello.getFeatureLevel() >= PREVIOUS_LEVEL) {
      ofOldRelease.remove(peer);
    } else if (isPeer(peer, hello.getStore())) {
      caller.askAll(
          ImmutableMap.of(peer, node.find(peer).orElseThrow().client()),
          InternalApi.Monitor.HEALTH,
          HealthRequest.getDefaultInstance(),
          ASK_NANOS,
          reports -> Result.responses(reports).forEach(this::reported));
    }
  }

  /** From release 0.5 on, a node's health names its release. */
  private void reported(int peer, NodeHealth health) {
    Matcher release = RELEASE.matcher(health.getRelease());
    if (release.matches()
        && Integer.parseInt(release.group(1)) == 0
        && Integer.parseInt(release.group(2)) < PREVIOUS_LEVEL) {
      ofOldRelease.add(peer);
    } else {
      ofOldRelease.remove(peer);
    }
  }

  private void learn(int peer, long store, int namedLevel) {
    if (namedLevel > 0) {
      withoutLevel.remove(peer);
    } else if (isPeer(peer, store)) {
      withoutLevel.add(peer);
    }
  }

  /** Without the store, this could be a node of another cluster that has taken the address. */
  private boolean isPeer(int peer, long store) {
    return node.find(peer).filter(known -> known.store() == store).isPresent();
  }

  private void judge(Runnable again) {
    if (2 * tooOld.size() < node.directory().all().size()) {
      again.run();
    } else if (!life.isClosed()) {
      node.listener().failed("nodes " + new TreeSet<>(tooOld) + " run " + TOO_OLD);
    }
  }
}
