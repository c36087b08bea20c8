package io.flotilla.client.atomically;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.OperationOrBuilder;
import io.flotilla.v1.TransactRequest;
import java.util.Optional;

/**
 * A call on a store inside the function of a transaction. It would lose an update, or be repeated
 * with each run, so it fails. Any thread.
 */
public enum StrayCall {
  /** A get, a scan, a count, or a transaction without writes. */
  READ(
      "a read on a store in the function of a transaction would miss the transaction's writes, and a"
          + " later change of the key would cause no conflict; read through tx, or use tx.peek or"
          + " independently if that is meant"),

  /** Any other call that is no {@code atomically}. */
  WRITE(
      "a write on a store in the function of a transaction would be repeated with each run, and never"
          + " rolled back; write through tx or in tx.afterCommit, or use independently if that is"
          + " meant, as tx.peek is for a read"),

  /** An {@code atomically} that cannot or may not join. */
  TRANSACTION(
      "an atomically in the function of another transaction joins that one only if both are of one"
          + " client, and its nesting is JOIN; use tx or tx.atomically to take part, tx.peek to read"
          + " without a conflict, or independently to commit at once");

  private final String advice;

  StrayCall(String advice) {
    this.advice = advice;
  }

  /** A store calls this for each read or write that it starts. It may throw INVALID_ARGUMENT. */
  public void note() {
    Optional<RunKeys> run = CurrentRun.get();
    if (run.isPresent()) {
      throw refusalIn(run.get());
    }
  }

  /** The failure of such a call. A write whose future is ignored must not get lost in silence. */
  public FlotillaException refusalIn(RunKeys run) {
    FlotillaException refusal = Requests.invalid(advice);
    if (this != READ) {
      run.failAtEnd(refusal);
    }
    return refusal;
  }

  /**
   * Notes an operation on one key. A stale read shows that its author expects no guard. Granting or
   * renewing a lease changes no key, and a transaction has no call for it.
   */
  public static void note(OperationOrBuilder operation) {
    if (operation.hasGet()) {
      if (operation.getGet().getLevel() != GetRequest.Level.STALE) {
        READ.note();
      }
    } else if (!operation.hasLease() || operation.getLease().hasRevoke()) {
      WRITE.note();
    }
  }

  /** Notes a call of {@code transact}. */
  public static void note(TransactRequest request) {
    (Requests.hasWrites(request) ? WRITE : READ).note();
  }
}
