package io.flotilla.client.transaction;

import com.google.protobuf.ByteString;
import io.flotilla.client.call.PendingCall;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.session.Session;
import io.flotilla.client.session.Sessions;
import io.flotilla.client.transaction.TransactionRun.Request;
import io.flotilla.v1.DecideRequest;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.LookResponse;
import io.flotilla.v1.OpId;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.PrepareRequest;
import io.flotilla.v1.PrepareResponse;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.TransactResponse;
import io.flotilla.v1.TransactionOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One try to commit a transaction, under one operation id. It prepares the shards that home cannot
 * change in its own log entry, then has home decide.
 *
 * <p>A call may wait for a lock only if all other locks of this try are in lower shards. So waits
 * form no cycle. Owned by the loop.
 */
final class CommitTry {
  /**
   * How long the first tries keep their locks. It doubles for later ones, so slow clusters make
   * progress.
   */
  private static final int HOLD_MILLIS = 1_000;

  private static final int DOUBLINGS_MAX = 3;
  private static final long ABORT_NANOS = 2_000_000_000L;

  private final TransactionRun run;
  private final TransactionParts parts;
  private final int earlierTries;
  private final List<Integer> toPrepare = new ArrayList<>();
  private final List<Integer> atHome = new ArrayList<>();

  /** What the shards have answered so far. */
  private final TransactResponse.Builder found = TransactResponse.newBuilder();

  private final DecideRequest.Builder decide =
      DecideRequest.newBuilder().setVotes(TransactionOutcome.TOOK_THEN);

  /** Present from the first prepare until a decide takes it over, and again after its refusal. */
  private Optional<PendingCall.Id> id = Optional.empty();

  private int asked;

  CommitTry(TransactionRun run, TransactionParts parts, int earlierTries) {
    this.run = run;
    this.parts = parts;
    this.earlierTries = earlierTries;
  }

  void start() {
    ShardRouter router = run.context.router();
    int gid = router.ownerOf(parts.home());
    if (earlierTries == 0 && run.check.isEmpty() && parts.byOwner(router::ownerOf).size() == 1) {
      atHome.addAll(parts.shards());
      commitInOneGroup();
      return;
    }
    for (int shard : parts.shards()) {
      boolean isNear = earlierTries == 0 ? router.ownerOf(shard) == gid : shard == parts.home();
      // A recorded answer holds no values, so reads come with votes.
      (isNear && !parts.isReadIn(shard) && run.check.isEmpty() ? atHome : toPrepare).add(shard);
    }
    if (router.knowsLeader(gid)) {
      takeId();
    } else {
      // While home has no leader, locks would only block the keys of healthy groups.
      lookAtHome(TransactRequest.getDefaultInstance(), look -> takeId());
    }
  }

  private void commitInOneGroup() {
    List<ByteString> reads = parts.whole().getReadsList();
    if (reads.isEmpty()) {
      decide();
      return;
    }
    lookAtHome(
        TransactRequest.newBuilder().addAllReads(reads).build(),
        look -> {
          if (!look.hasVote()) {
            run.start();
            return;
          }
          found.addAllRows(look.getVote().getRowsList());
          reads.forEach(key -> decide.addReadVersions(versionOf(key)));
          decide();
        });
  }

  private long versionOf(ByteString key) {
    return found.getRowsList().stream()
        .filter(row -> row.getKey().equals(key))
        .mapToLong(KeyValue::getVersion)
        .findFirst()
        .orElse(0);
  }

  private void lookAtHome(TransactRequest part, Consumer<LookResponse> then) {
    run.send(
        parts,
        TransactionRun.lookAt(parts.home(), part),
        Optional.empty(),
        outcome -> then.accept(outcome.getLook()));
  }

  private void takeId() {
    Sessions sessions = run.context.sessions();
    Optional<Session> session = sessions.next(parts.home(), run.context.seams().loop().nanoTime());
    if (session.isEmpty()) {
      run.later(this::takeId, sessions::cause);
      return;
    }
    long seq = session.get().begin(parts.home());
    id = Optional.of(new PendingCall.Id(session.get(), seq));
    decide.setTransaction(session.get().opId(parts.home(), seq));
    prepareNext();
  }

  private void prepareNext() {
    if (asked == toPrepare.size()) {
      run.check.ifPresentOrElse(check -> decideAfter(check.get()), this::decide);
      return;
    }
    List<Integer> shards =
        toPrepare.subList(asked, earlierTries == 0 ? toPrepare.size() : asked + 1);
    asked += shards.size();
    run.askAll(
        parts, shards.stream().map(this::prepare).toList(), outcomes -> voted(shards, outcomes));
  }

  private Request prepare(int shard) {
    int doublings = Math.min(Math.max(0, earlierTries - 1), DOUBLINGS_MAX);
    PrepareRequest.Builder prepare =
        PrepareRequest.newBuilder()
            .setPart(parts.in(List.of(shard)))
            .setHome(parts.home())
            .setTransaction(decide.getTransaction())
            .setHoldMillis(HOLD_MILLIS << doublings)
            .setMayWait(mayWaitAt(shard));
    return new Request(shard, Operation.newBuilder().setPrepare(prepare));
  }

  private boolean mayWaitAt(int shard) {
    // SAFETY waits-only-ascend: two tries could wait for each other
    return asked == 0 || shard >= toPrepare.get(asked - 1);
  }

  private void voted(List<Integer> shards, List<Outcome> outcomes) {
    for (int i = 0; i < shards.size(); i++) {
      PrepareResponse response = outcomes.get(i).getPrepare();
      // SAFETY every-shard-votes: a shard without a lock would miss its writes
      if (!response.hasVote()) {
        abort();
        run.start();
        return;
      }
      // SAFETY one-false-vote-decides: home sees only its own compares
      if (!response.getVote().getSucceeded()) {
        decide.setVotes(TransactionOutcome.TOOK_OTHERWISE);
      }
      TransactionRun.add(response.getVote(), found);
      // SAFETY decide-names-every-lock: an unnamed lock is released without its writes
      decide.addParticipants(
          DecideRequest.Participant.newBuilder()
              .setShard(shards.get(i))
              .setTicket(response.getTicket()));
    }
    if (run.admits(found.getRowsList())) {
      prepareNext();
    }
  }

  /** If the locks time out meanwhile, home has aborted this try, whatever the check says. */
  private void decideAfter(CompletableFuture<Boolean> check) {
    var unused =
        check.whenComplete(
            (holds, failure) ->
                run.context
                    .seams()
                    .loop()
                    .execute(
                        () -> {
                          if (!Boolean.TRUE.equals(holds)) {
                            decide.setVotes(TransactionOutcome.TOOK_OTHERWISE);
                          }
                          if (run.isAt(this)) {
                            decide();
                          }
                        }));
  }

  private void decide() {
    decide.setPart(parts.in(atHome)).setMayWait(atHome.isEmpty() || mayWaitAt(atHome.get(0)));
    // SAFETY decide-names-the-callers-id: a retry through another node would commit again
    run.callerId.ifPresent(given -> decide.getPartBuilder().setOp(given));
    Optional<PendingCall.Id> taken = id;
    id = Optional.empty();
    run.send(
        parts,
        new Request(parts.home(), Operation.newBuilder().setDecide(decide)),
        taken,
        outcome -> run.decided(outcome.getDecide(), found, run::start));
  }

  /**
   * Takes back the id of a decide that was refused, if this try holds locks under it. Only an abort
   * under that same id frees them.
   */
  boolean takeBack(PendingCall.Id unused) {
    OpId named = unused.session().opId(parts.home(), unused.seq());
    if (asked > 0
        && named.getSession() == decide.getTransaction().getSession()
        && named.getSeq() == decide.getTransaction().getSeq()) {
      id = Optional.of(unused);
    }
    return id.isPresent();
  }

  /** Has home free the locks, unless it was asked to decide. If this fails, the locks time out. */
  void abort() {
    if (id.isEmpty()) {
      return;
    }
    DecideRequest.Builder abort =
        DecideRequest.newBuilder()
            .setTransaction(decide.getTransaction())
            .setVotes(TransactionOutcome.ABORTED);
    toPrepare
        .subList(0, asked)
        .forEach(
            shard -> abort.addParticipants(DecideRequest.Participant.newBuilder().setShard(shard)));
    PendingCall.Id taken = id.get();
    id = Optional.empty();
    run.sendAside(
        parts,
        new Request(parts.home(), Operation.newBuilder().setDecide(abort)),
        taken,
        ABORT_NANOS);
  }
}
