package io.flotilla.shardkv.service.message;

import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.TransactionLimits;
import io.flotilla.v1.OpId;
import io.flotilla.v1.Operation;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the operations of one connection against its user's rate. Owned by the loop.
 *
 * <p>A transaction has a step for each shard. If each waited for the rate, the first locks would
 * time out before the last are taken, in every try. So only its first step can be refused. The
 * others are owed, and counted with the next operation.
 */
public final class Charges {
  /** A step for each shard, and as many retries. It is more if there are over 1,024 shards. */
  private static final int OWED_STEPS_MAX = 2 * TransactionLimits.BATCH_KEYS;

  private static final int BEGUN_TRIES_MAX = 64;

  private record Try(int home, long session, long seq) {
    Try(int home, OpId id) {
      this(home, id.getSession(), id.getSeq());
    }
  }

  /** The last tries of which a step was admitted, the oldest first. */
  private final Set<Try> begun = new LinkedHashSet<>();

  private int owed;

  /** Like {@link OperationRights#admit}, for a connection that carries transactions. */
  public Optional<RpcFailure> admit(Operation operation, Access access) {
    return OperationRights.check(operation, access).or(() -> charge(operation, access));
  }

  private Optional<RpcFailure> charge(Operation operation, Access access) {
    Optional<Try> attempt = access.number() == 0 ? Optional.empty() : tryOf(operation);
    if (owed < Math.max(OWED_STEPS_MAX, 2 * Math.min(operation.getShardCount(), KeySlot.SLOTS))
        && attempt.isPresent()
        && begun.contains(attempt.get())) {
      owed++;
      return Optional.empty();
    }
    Optional<RpcFailure> refusal = access.charge(1 + owed);
    if (refusal.isEmpty()) {
      owed = 0;
      if (attempt.isPresent() && begun.add(attempt.get()) && begun.size() > BEGUN_TRIES_MAX) {
        begun.remove(begun.iterator().next());
      }
    }
    return refusal;
  }

  private static Optional<Try> tryOf(Operation operation) {
    if (operation.hasPrepare()) {
      return Optional.of(
          new Try(operation.getPrepare().getHome(), operation.getPrepare().getTransaction()));
    }
    return operation.getDecide().hasTransaction()
        ? Optional.of(new Try(operation.getShard(), operation.getDecide().getTransaction()))
        : Optional.empty();
  }
}
