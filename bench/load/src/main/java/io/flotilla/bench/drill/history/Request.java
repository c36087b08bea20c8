package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.OpKind;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.Operation;

/**
 * What the cost of a drill needs to know about a request. Unlike an operation of the history, it
 * can be a transaction, and it can have started late.
 *
 * @param key empty for a transaction
 * @param dueNanos when it should have been sent; its latency counts from then
 * @param callNanos when it was sent
 */
public record Request(Kind kind, String key, long dueNanos, long callNanos) {
  public static Request of(Operation operation, long dueNanos) {
    return new Request(Kind.of(operation.kind()), operation.key(), dueNanos, operation.call());
  }

  /** A cluster can serve one kind and reject another, as it does with a full disk. */
  public enum Kind {
    GET("gets"),
    PUT("puts"),
    APPEND("appends"),
    DELETE("deletes"),
    CAS("compare-and-sets"),
    TRANSACTION("transactions"),
    READ_TRANSACTION("read-only transactions");

    private final String plural;

    Kind(String plural) {
      this.plural = plural;
    }

    static Kind of(OpKind kind) {
      return switch (kind) {
        case GET -> GET;
        case PUT -> PUT;
        case APPEND -> APPEND;
        case DELETE -> DELETE;
        case CAS -> CAS;
      };
    }

    /** Whether it has one key, and so one shard. */
    public boolean hasKey() {
      return this != TRANSACTION && this != READ_TRANSACTION;
    }

    public boolean isRead() {
      return this == GET || this == READ_TRANSACTION;
    }

    public String plural() {
      return plural;
    }
  }

  /** Follows the requests of a load, without its final reads. Called on the load's loop. */
  public interface Watcher {
    Watcher NONE = new Watcher() {};

    default void begun(Request request) {}

    default void ended(Request request, OpStatus status, long nanos) {}
  }
}
