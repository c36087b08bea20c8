package io.flotilla.client.transaction;

import io.flotilla.v1.LookResponse;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.TransactResponse;
import java.util.List;
import java.util.function.Consumer;

/** One try to read without a log entry. One group is read in one step. Several are read twice. */
record ReadTry(TransactionRun run, TransactionParts parts) {
  void start() {
    List<List<Integer>> groups =
        parts.byOwner(parts.isLarge() ? shard -> shard : run.context.router()::ownerOf);
    look(
        groups,
        first -> {
          // SAFETY groups-are-read-twice: each answers at its own moment
          if (groups.size() > 1) {
            look(groups, second -> confirm(first, second));
            return;
          }
          confirm(first, first);
        });
  }

  private void look(List<List<Integer>> groups, Consumer<List<LookResponse>> then) {
    run.forgetReads();
    run.askAll(
        parts,
        groups.stream()
            .map(shards -> TransactionRun.lookAt(shards.get(0), parts.in(shards)))
            .toList(),
        outcomes -> {
          List<LookResponse> looks = outcomes.stream().map(Outcome::getLook).toList();
          // SAFETY every-look-has-a-vote: a locked or moved key would count as absent
          if (looks.stream().allMatch(LookResponse::hasVote)) {
            then.accept(looks);
          } else {
            run.start();
          }
        });
  }

  private void confirm(List<LookResponse> first, List<LookResponse> second) {
    List<TransactResponse> votes = second.stream().map(LookResponse::getVote).toList();
    TransactResponse.Builder found = TransactResponse.newBuilder();
    votes.forEach(vote -> Votes.add(vote, found));
    // SAFETY both-looks-agree: only unchanged keys were all current at one moment
    if (!marks(first).equals(marks(second))) {
      run.start();
      return;
    }
    run.succeed(votes.stream().allMatch(TransactResponse::getSucceeded), found);
  }

  private static List<List<Long>> marks(List<LookResponse> looks) {
    return looks.stream().map(LookResponse::getMarksList).toList();
  }
}
