package io.flotilla.shardkv.redis.commit;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.ScriptAttempt;
import io.flotilla.shardkv.redis.script.ScriptLanes;
import io.flotilla.shardkv.redis.script.ScriptLanes.Lane;
import io.flotilla.shardkv.redis.store.Store;
import io.flotilla.shardkv.service.call.Sender;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes the drafts of a {@link Commit} that has scripts or much work, in the {@code ScriptLanes}.
 * No draft leaves here unless the caller may use all its keys. Owned by the loop.
 */
final class ScriptRuns {
  /** A script may read this many keys ahead, and two more for each that it has really used. */
  private static final int FIRST_GUESSES = 8;

  private final Store store;
  private final ScriptLanes lanes;
  private final CommitJobs jobs;
  private final CommitReads reads;
  private final CommitEnd end;
  private final Job.Caller caller;

  private final ScriptAttempt.Scope scope;

  private final Listings listings = new Listings();
  private int chargedUses;
  private int guessed;

  /** The scripts go on in this lane when they have the rows that their last run lacked. */
  private Lane lane = Lane.INLINE;

  private boolean hasExceededSlowLane;

  ScriptRuns(Store store, CommitJobs jobs, CommitReads reads, CommitEnd end) {
    this.store = store;
    this.lanes = store.node().options().lanes();
    this.jobs = jobs;
    this.reads = reads;
    this.end = end;
    this.caller = jobs.first().caller();

    this.scope =
        new ScriptAttempt.Scope(
            lanes.programs,
            store.node().random().nextLong(),
            jobs.all.size() > 1,
            jobs.sharedPrefixes(),
            new LinkedHashMap<>(),
            listings::find);
    useFirstLane();
  }

  /** Jobs without a script are here only because they need the slow lane. */
  void useFirstLane() {
    lane = jobs.hasScript() ? Lane.INLINE : Lane.SLOW;
  }

  void useLane(Lane next) {
    lane = next;
  }

  boolean hasExceededSlowLane() {
    return hasExceededSlowLane;
  }

  /**
   * Runs the scripts until they have all their rows and enough time, or ends the commit. The lane
   * reads the rows, so they must not change meanwhile.
   *
   * @param onSlow runs instead of {@code then} if a script needs the slow lane
   */
  void draft(Consumer<Draft> then, Runnable onSlow) {
    Runnable again = () -> draft(then, onSlow);
    String subject = jobs.hasScript() ? "the script" : "the command";
    lanes.run(
        lane,
        new Sender(caller.access().number(), caller.connection()),
        this::draftInTime,
        store.loop(),
        made ->
            made.ifPresentOrElse(
                draft -> check(draft.attempt().uses(), again, () -> follow(draft, then, onSlow)),
                () -> end.giveUp(subject + " has waited too long for others or for keys")));
  }

  private void follow(Draft draft, Consumer<Draft> then, Runnable onSlow) {
    ScriptAttempt attempt = draft.attempt();
    jobs.learnKeys(attempt);
    if (attempt.mustBeAlone()
        || (jobs.all.size() > 1 && jobs.keys().size() > TransactionLimits.TOTAL_KEYS_MAX)) {
      end.handBack();
    } else if (jobs.keys().size() > TransactionLimits.TOTAL_KEYS_MAX) {
      end.answer(List.of(Failures.tooManyKeys()));
    } else if (draft.rows().lacksRows()) {
      reads.addRows(
          Stream.concat(jobs.keys().stream(), takeGuesses(attempt)), () -> draft(then, onSlow));
    } else if (draft.rows().lacksPages()) {
      then.accept(draft);
    } else if (!jobs.held.raiseTo(listings.bytes())) {
      end.failAll(jobs.held.refusal());
    } else if (attempt.lackingListing().isPresent() && lane != Lane.SLOW) {
      // A listing asks every shard, for which the other commands on these keys must not wait.
      onSlow.run();
    } else if (attempt.lackingListing().isPresent()) {
      list(attempt.lackingListing().get(), () -> draft(then, onSlow));
    } else if (attempt.isExceeded() && lane == Lane.INLINE) {
      lane = Lane.QUICK;
      draft(then, onSlow);
    } else if (attempt.isExceeded() && lane == Lane.QUICK) {
      onSlow.run();
    } else {
      hasExceededSlowLane |= attempt.isExceeded();
      then.accept(draft);
    }
  }

  private void list(Request request, Runnable then) {
    caller
        .access()
        .charge(1)
        .map(RpcFailure::message)
        .ifPresentOrElse(
            end::giveUp, () -> listings.make(request, jobs.inTime(), jobs.first(), then));
  }

  private Optional<Draft> draftInTime() {
    return jobs.isTooLate()
        ? Optional.empty()
        : Optional.of(Draft.of(jobs.all, () -> reads.rows(newAttempt())));
  }

  private ScriptAttempt newAttempt() {
    int guessesMax =
        Math.min(
            FIRST_GUESSES * jobs.all.size() + 2 * chargedUses - guessed,
            TransactionLimits.TOTAL_KEYS_MAX - chargedUses);
    return new ScriptAttempt(scope, lane, guessesMax);
  }

  /** The keys that the next run will probably use, as far as the caller may use them. */
  private Stream<ByteString> takeGuesses(ScriptAttempt attempt) {
    guessed += attempt.guesses().size();
    return attempt.guesses().stream()
        .filter(use ->
            jobs.all.size() == 1
                ? caller.access().check(use.role(), use.key()).isEmpty()
                : scope.sharedPrefixes().stream().anyMatch(use.key()::startsWith))
        .map(ScriptAttempt.Use::key);
  }

  /**
   * After a refusal, the script runs again and ends at that key. So the rows that have led it there
   * are compared, as for any other reply.
   */
  private void check(Set<ScriptAttempt.Use> uses, Runnable again, Runnable allowed) {
    Access access = caller.access();
    for (ScriptAttempt.Use use : uses) {
      Optional<RpcFailure> refusal = access.check(use.role(), use.key());
      // SAFETY redis-undeclared-keys-need-rights: the node's client may use all keys
      if (refusal.isPresent()) {
        scope.refusals().put(use, Failures.of(refusal.get()));
        again.run();
        return;
      }
    }
    Optional<RpcFailure> excess =
        uses.size() > chargedUses ? access.charge(uses.size() - chargedUses) : Optional.empty();
    chargedUses = Math.max(chargedUses, uses.size());
    excess.map(RpcFailure::message).ifPresentOrElse(end::giveUp, allowed);
  }
}
