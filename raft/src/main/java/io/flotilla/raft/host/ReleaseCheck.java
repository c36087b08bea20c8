package io.flotilla.raft.host;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.Scope;
import io.flotilla.internal.v1.HealthRequest;
import io.flotilla.internal.v1.HelloRequest;
import io.flotilla.raft.transport.PeerReleases;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Asks a peer whether it runs release 0.9, and names each one that does not. Owned by the loop.
 *
 * <p>The controller raises old data to {@link FeatureLevel#FLOOR} without waiting for dead nodes.
 * That is safe only because no node works with a peer that comes back with an older release.
 */
final class ReleaseCheck implements PeerReleases.Examiner {
  private static final Pattern BEFORE_0_9 = Pattern.compile("0[.][0-8][.].*");
  private static final long ASK_NANOS = 2_000_000_000L;

  /** A peer that has not passed is asked again after this time. */
  private static final long PAUSE_NANOS = 250_000_000L;

  private final NodeAccess node;
  private final Scope life;
  private final Caller caller;
  private final TreeSet<Integer> busy = new TreeSet<>();
  private final TreeSet<Integer> named = new TreeSet<>();

  ReleaseCheck(NodeAccess node, Scope life) {
    this.node = node;
    this.life = life;
    this.caller = Caller.on(life, node.seams().rpc());
  }

  @Override
  public void examine(int peer, long store, Runnable onFit) {
    if (busy.add(peer)) {
      String address = node.find(peer).orElseThrow().client();
      caller.ask(
          address,
          InternalApi.Node.HELLO,
          HelloRequest.getDefaultInstance(),
          ASK_NANOS,
          hello -> {
            if (hello.getStore() != store) {
              pause(peer);
            } else if (hello.getFeatureLevel() < FeatureLevel.FLOOR) {
              refuse(peer, "announces feature level " + FeatureLevel.of(hello.getFeatureLevel()));
            } else {
              askRelease(peer, address, onFit);
            }
          },
          failure -> pause(peer));
    }
  }

  /** A node that is built on the Raft library alone reports no health, so its level must do. */
  private void askRelease(int peer, String address, Runnable onFit) {
    Runnable pass =
        () -> {
          busy.remove(peer);
          named.remove(peer);
          onFit.run();
        };
    caller.ask(
        address,
        InternalApi.Monitor.HEALTH,
        HealthRequest.getDefaultInstance(),
        ASK_NANOS,
        health -> {
          if (BEFORE_0_9.matcher(health.getRelease()).matches()) {
            refuse(peer, "runs a release before 0.9");
          } else {
            pass.run();
          }
        },
        failure -> {
          if (failure.code() == RpcFailure.Code.UNIMPLEMENTED) {
            pass.run();
          } else {
            pause(peer);
          }
        });
  }

  private void refuse(int peer, String reason) {
    if (named.add(peer)) {
      node.listener()
          .noticed(
              "node "
                  + peer
                  + " "
                  + reason
                  + ", so this node does not work with it; install this release there, without upgrade.feature-level");
    }
    pause(peer);
  }

  private void pause(int peer) {
    life.schedule(PAUSE_NANOS, () -> busy.remove(peer));
  }
}
