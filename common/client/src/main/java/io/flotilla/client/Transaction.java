package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.v1.Compare;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.Optional;

/**
 * An atomic change of several keys. Immutable: each method returns a new transaction.
 *
 * <pre>{@code
 * when(version(a, 7), absent(b)).then(put(b, x), delete(a)).otherwise(append(c, y)).read(c)
 * }</pre>
 *
 * <p>Compares and reads see the keys as they were before the writes. Writes apply in order.
 *
 * @param request the transaction as it is sent
 */
public record Transaction(TransactRequest request) {
  /** Starts a transaction that succeeds if all compares hold. */
  public static Transaction when(Compare... compares) {
    return when(List.of(compares));
  }

  /** Starts a transaction that succeeds if all compares hold. */
  public static Transaction when(Iterable<Compare> compares) {
    return new Transaction(TransactRequest.newBuilder().addAllCompares(compares).build());
  }

  /** Starts a transaction without compares. */
  public static Transaction always() {
    return new Transaction(TransactRequest.getDefaultInstance());
  }

  /** Adds writes that apply if all compares hold. */
  public Transaction then(Write... writes) {
    return then(List.of(writes));
  }

  /** Adds writes that apply if all compares hold. */
  public Transaction then(Iterable<Write> writes) {
    return new Transaction(request.toBuilder().addAllThen(writes).build());
  }

  /** Adds writes that apply if a compare fails. */
  public Transaction otherwise(Write... writes) {
    return otherwise(List.of(writes));
  }

  /** Adds writes that apply if a compare fails. */
  public Transaction otherwise(Iterable<Write> writes) {
    return new Transaction(request.toBuilder().addAllOtherwise(writes).build());
  }

  /** Adds keys that are read whether the compares hold or not. */
  public Transaction read(ByteString... keys) {
    return read(List.of(keys));
  }

  /** Adds keys that are read whether the compares hold or not. */
  public Transaction read(Iterable<ByteString> keys) {
    return new Transaction(request.toBuilder().addAllReads(keys).build());
  }

  /**
   * Asks for the sum and version that the writes of {@code then} so far give {@code key}. {@link
   * TransactionResult#written} has them.
   *
   * @throws IllegalArgumentException if there is no such write
   */
  public Transaction report(ByteString key) {
    for (int i = request.getThenCount() - 1; i >= 0; i--) {
      if (request.getThen(i).getKey().equals(key)) {
        Write.Builder last = request.getThen(i).toBuilder().setReport(true);
        return new Transaction(request.toBuilder().setThen(i, last).build());
      }
    }
    throw new IllegalArgumentException("only a key that 'then' writes can be reported");
  }

  /** Holds if {@code key} has this version; 0 means that it is absent. */
  public static Compare version(ByteString key, long version) {
    return Compare.newBuilder().setKey(key).setVersion(version).build();
  }

  /** Holds if {@code key} does not exist. */
  public static Compare absent(ByteString key) {
    return Compare.newBuilder().setKey(key).setPresent(false).build();
  }

  /** Holds if {@code key} exists. */
  public static Compare present(ByteString key) {
    return Compare.newBuilder().setKey(key).setPresent(true).build();
  }

  /** Holds if {@code key} exists and has this value. */
  public static Compare value(ByteString key, ByteString value) {
    return Compare.newBuilder().setKey(key).setValue(value).build();
  }

  /**
   * Holds if no key has been created, changed or removed in the part of {@code range} that {@code
   * page} covers. The page is the result of a scan of that range, which must be within one {@code
   * {tag}}.
   */
  public static Compare unchanged(Range range, ScanPage page) {
    return RangeRequests.unchanged(range, page);
  }

  /** Holds if {@code range} has no key. It must be within one {@code {tag}}. */
  public static Compare empty(Range range) {
    return unchanged(range, new ScanPage(List.of(), Optional.empty()));
  }

  /** Sets {@code key} to {@code value}. */
  public static Write put(ByteString key, ByteString value) {
    return Write.newBuilder().setKey(key).setPut(value).build();
  }

  /**
   * Sets {@code key} to {@code value} with a TTL or lease.
   *
   * @throws IllegalArgumentException if {@code options} has a condition; use a compare for that
   */
  public static Write put(ByteString key, ByteString value, PutOptions options) {
    if (options.version().isPresent()) {
      throw new IllegalArgumentException(
          "a write in a transaction has no condition; use a compare");
    }
    return Write.newBuilder().setKey(key).setPut(value).setExpiry(options.expiry()).build();
  }

  /** Appends {@code value} to the current value. An absent key counts as empty. */
  public static Write append(ByteString key, ByteString value) {
    return Write.newBuilder().setKey(key).setAppend(value).build();
  }

  /**
   * Adds {@code delta} to a 64-bit integer in decimal text. An absent key counts as 0. Another
   * value, or a sum out of range, fails the whole transaction with INVALID_ARGUMENT.
   */
  public static Write increment(ByteString key, long delta) {
    return Write.newBuilder().setKey(key).setIncrement(delta).build();
  }

  /**
   * An increment for {@code then} whose bounds are a condition: if the sum is outside them, the
   * transaction takes {@code otherwise}. Only increments of the key may come before it.
   */
  public static Write increment(ByteString key, long delta, SumBounds bounds) {
    return increment(key, delta).toBuilder()
        .setMinSum(bounds.min())
        .setMaxSum(bounds.max())
        .build();
  }

  /** Removes {@code key} if it exists. */
  public static Write delete(ByteString key) {
    return Write.newBuilder().setKey(key).setDelete(true).build();
  }
}
