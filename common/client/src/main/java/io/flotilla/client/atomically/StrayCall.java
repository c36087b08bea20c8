package io.flotilla.client.atomically;

import io.flotilla.client.Nesting;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.OperationOrBuilder;
import io.flotilla.v1.TransactRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * A call on a store inside the function of a transaction, which may not do what its author expects.
 * The run's {@link Nesting} says whether it is refused. Otherwise it is warned of, once for each
 * place in the code. Any thread.
 */
public enum StrayCall {
  /** A get, a scan, a count, or a transaction without writes. */
  READ(
      "a read in the function of a transaction is no part of that transaction, so it misses the"
          + " transaction's writes, and a later change of the key causes no conflict; read through"
          + " tx, or use tx.peek or independently if that is meant"),

  /** Any other call that is no {@code atomically}. */
  WRITE(
      "a write in the function of a transaction is no part of that transaction, so it is repeated"
          + " with each run and never rolled back; write through tx, in tx.afterCommit, or use"
          + " independently if that is meant"),

  /** An {@code atomically} of the same client. */
  TRANSACTION(
      "an atomically on a store was called in the function of another transaction. If it joins that"
          + " one, it returns before anything is committed, and may be rolled back; use"
          + " tx.atomically to join, or independently to commit at once");

  private static final int WARNED_STACKS_MAX = 1_000;

  /** The hashes of the stacks that were warned of. */
  private static final Set<Integer> WARNED = new ConcurrentSkipListSet<>();

  private final String advice;

  StrayCall(String advice) {
    this.advice = advice;
  }

  /** A store calls this for each read or write that it starts. It may throw INVALID_ARGUMENT. */
  public void note() {
    Optional<RunKeys> run = CurrentRun.get();
    if (run.isPresent() && run.get().nesting() == Nesting.REFUSE) {
      throw Requests.invalid(advice);
    } else if (run.isPresent()) {
      warn(new Throwable("the call was made here"));
    }
  }

  /** Notes an operation on one key. A stale read shows that its author expects no guard. */
  public static void note(OperationOrBuilder operation) {
    if (!operation.hasGet()) {
      WRITE.note();
    } else if (operation.getGet().getLevel() != GetRequest.Level.STALE) {
      READ.note();
    }
  }

  /** Notes a call of {@code transact}. */
  public static void note(TransactRequest request) {
    (request.getThenCount() + request.getOtherwiseCount() > 0 ? WRITE : READ).note();
  }

  void warn(Throwable place) {
    if (WARNED.size() >= WARNED_STACKS_MAX) {
      WARNED.clear();
    }
    if (WARNED.add(outsideJdk(place).hashCode())) {
      System.getLogger(TransactionScope.class.getName())
          .log(System.Logger.Level.WARNING, advice, place);
    }
  }

  /** The JDK's own frames may differ between two turns of one {@code forEach}, as on JDK 25. */
  private static List<StackTraceElement> outsideJdk(Throwable place) {
    return Arrays.stream(place.getStackTrace())
        .filter(frame -> !frame.getClassName().startsWith("java."))
        .filter(frame -> !frame.getClassName().startsWith("jdk."))
        .toList();
  }
}
