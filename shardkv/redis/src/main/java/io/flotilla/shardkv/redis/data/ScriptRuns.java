package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaException;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes the drafts of a {@link Commit} that has scripts, in the {@link ScriptLanes}. No draft
 * leaves here unless the caller may use all its keys. Owned by the loop.
 */
final class ScriptRuns {
  /** A script may read this many keys ahead, and two more for each that it has really used. */
  private static final int FIRST_GUESSES = 8;

  private final Store store;
  private final List<Job> jobs;
  private final int keysMax;
  private final long seed;
  private final Consumer<FlotillaException> failed;
  private final Map<Trial.Use, Reply> refusals = new LinkedHashMap<>();
  private int chargedUses;
  private int guessed;

  ScriptRuns(Store store, List<Job> jobs, Consumer<FlotillaException> failed) {
    this.store = store;
    this.jobs = jobs;
    this.seed = store.random().nextLong();
    this.keysMax = store.keysMax();
    this.failed = failed;
  }

  /**
   * @param unchanged runs in the lane, so what it reads must not change meanwhile
   */
  void draft(ScriptLanes.Lane lane, Function<Trial, Rows> unchanged, Consumer<Draft> then) {
    Runnable again = () -> draft(lane, unchanged, then);
    store
        .lanes()
        .run(
            lane,
            () -> draftInTime(lane, unchanged),
            store.loop(),
            made ->
                made.ifPresentOrElse(
                    draft -> check(draft.trial().uses(), again, () -> then.accept(draft)),
                    () -> refuse("the script has waited too long for others or for keys")));
  }

  private Optional<Draft> draftInTime(ScriptLanes.Lane lane, Function<Trial, Rows> unchanged) {
    return store.isTooLateFor(jobs.get(0).deadlineNanos())
        ? Optional.empty()
        : Optional.of(Draft.of(jobs, () -> unchanged.apply(trialIn(lane))));
  }

  private Trial trialIn(ScriptLanes.Lane lane) {
    int guessesMax = Math.min(FIRST_GUESSES + 2 * chargedUses - guessed, keysMax - chargedUses);
    return new Trial(
        store.lanes().programs, lane, keysMax, guessesMax, seed, jobs.size() > 1, refusals);
  }

  /** The keys that the next run will probably use, as far as the caller may use them. */
  Stream<ByteString> takeGuesses(Trial trial) {
    guessed += trial.guesses().size();
    return trial.guesses().stream()
        .filter(use -> jobs.get(0).access().check(use.role(), use.key()).isEmpty())
        .map(Trial.Use::key);
  }

  /**
   * After a refusal, the script runs again and ends at that key. So the rows that have led it there
   * are compared, as for any other reply.
   */
  private void check(Set<Trial.Use> uses, Runnable again, Runnable allowed) {
    Access access = jobs.get(0).access();
    for (Trial.Use use : uses) {
      Optional<RpcFailure> refusal = access.check(use.role(), use.key());
      // SAFETY redis-undeclared-keys-need-rights: the node's client may use all keys
      if (refusal.isPresent()) {
        refusals.put(use, Failures.of(refusal.get()));
        again.run();
        return;
      }
    }
    Optional<RpcFailure> excess =
        uses.size() > chargedUses ? access.charge(uses.size() - chargedUses) : Optional.empty();
    chargedUses = Math.max(chargedUses, uses.size());
    excess.map(RpcFailure::message).ifPresentOrElse(this::refuse, allowed);
  }

  private void refuse(String reason) {
    failed.accept(new FlotillaException(FlotillaException.Code.BUSY, reason));
  }
}
