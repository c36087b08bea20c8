package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.v1.KeyValue;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A linearizable in-memory store. The test controls when it responds and how calls fail. One
 * thread.
 */
final class MemoryTarget implements Target {
  /** How the next call ends. */
  enum Ending {
    DONE,
    REFUSED,
    /** The call takes effect, but its response is lost. */
    LOST
  }

  private final TreeMap<ByteString, ByteString> rows =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private final ArrayDeque<Ending> endings = new ArrayDeque<>();
  private boolean isHolding;
  private boolean wasPutLast;

  /** From now on calls wait for {@link #answerOne}. */
  MemoryTarget hold() {
    isHolding = true;
    return this;
  }

  /** Sets the outcomes of the next calls; later ones succeed. */
  MemoryTarget endNext(Ending... next) {
    endings.addAll(List.of(next));
    return this;
  }

  int waiting() {
    return held.size();
  }

  /** With one call waiting, whether that is a put. */
  boolean isPutNext() {
    return wasPutLast;
  }

  int rows() {
    return rows.size();
  }

  List<String> keys() {
    return rows.keySet().stream().map(ByteString::toStringUtf8).toList();
  }

  void answerOne() {
    held.remove().run();
  }

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    wasPutLast = false;
    return call(() -> Optional.ofNullable(rows.get(key)));
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    wasPutLast = true;
    return call(() -> {
      rows.put(key, value);
      return null;
    });
  }

  @Override
  public CompletableFuture<Integer> scan(ByteString prefix, int limit) {
    return call(() -> {
      int found = 0;
      for (ByteString key : rows.tailMap(prefix).keySet()) {
        if (found == limit || !key.startsWith(prefix)) {
          break;
        }
        found++;
      }
      return found;
    });
  }

  /** Ignores compares: calls that are answered at once cannot conflict. */
  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    return call(() -> {
      List<KeyValue> read =
          transaction.request().getReadsList().stream()
              .map(key -> KeyValue.newBuilder().setKey(key).setValue(rows.get(key)).build())
              .toList();
      transaction
          .request()
          .getThenList()
          .forEach(write -> rows.put(write.getKey(), write.getPut()));
      return new TransactionResult(true, read);
    });
  }

  /** Even and odd keys are in different groups. */
  @Override
  public ToIntFunction<ByteString> groups() {
    return key -> key.byteAt(key.size() - 1) % 2;
  }

  @Override
  public boolean isUnknown(Throwable failure) {
    return failure instanceof Lost || failure.getCause() instanceof Lost;
  }

  private <T> CompletableFuture<T> call(Supplier<T> effect) {
    Ending ending = endings.isEmpty() ? Ending.DONE : endings.remove();
    CompletableFuture<T> answer = new CompletableFuture<>();
    Runnable end =
        () -> {
          switch (ending) {
            case DONE -> answer.complete(effect.get());
            case REFUSED -> answer.completeExceptionally(new IllegalStateException("refused"));
            case LOST -> {
              effect.get();
              answer.completeExceptionally(new Lost());
            }
          }
        };
    if (isHolding) {
      held.add(end);
    } else {
      end.run();
    }
    return answer;
  }

  /** A failure with an unknown outcome. */
  private static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
