package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.SyncUsersResponse;
import io.flotilla.raft.host.NodeAccess;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Asks all {@link Witnesses} once for users that are newer than this node's. Owned by the loop. */
final class WitnessRound {
  static final String METHOD = "flotilla.internal.v1.Node/CompareUsers";

  private final NodeAccess node;
  private final Witnesses witnesses;
  private final Consumer<UserTable> onNewer;
  private final Runnable onMajority;
  private final TreeSet<Integer> answered = new TreeSet<>();
  private boolean hasMajority;

  /**
   * @param onNewer gets each newer table, also if no majority answers
   * @param onMajority runs at most once, after the tables of that majority
   */
  WitnessRound(
      NodeAccess node, Witnesses witnesses, Consumer<UserTable> onNewer, Runnable onMajority) {
    this.node = node;
    this.witnesses = witnesses;
    this.onNewer = onNewer;
    this.onMajority = onMajority;
  }

  void start(ByteString request, long timeoutNanos) {
    for (NodeAddress listed : witnesses.nodes()) {
      node.seams()
          .rpc()
          .ask(
              node.find(listed.node()).orElse(listed).client(),
              METHOD,
              request,
              timeoutNanos,
              Replies.parsing(
                  SyncUsersResponse.parser(),
                  response -> node.seams().loop().execute(() -> heard(response)),
                  failure -> {}));
    }
  }

  private void heard(SyncUsersResponse response) {
    if (response.hasUsers()) {
      onNewer.accept(UserTable.decode(response.getUsers()));
    }
    // Two listed nodes may have had the same address, so the answer says who gave it.
    answered.add(response.getWitness());
    if (!hasMajority && witnesses.haveMajorityIn(answered)) {
      hasMajority = true;
      onMajority.run();
    }
  }
}
