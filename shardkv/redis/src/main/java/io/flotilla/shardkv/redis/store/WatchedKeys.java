package io.flotilla.shardkv.redis.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.Transaction;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.v1.LookRequest;
import io.flotilla.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The keys that a connection watches for its next EXEC. Owned by the loop.
 *
 * <p>The commit compares their versions. An absent key has none, so it is remembered by the counter
 * of its shard, and the shard's history shows whether the key has come and gone since. An EXEC that
 * writes looks at that history while it locks its keys, and one that only reads does so afterwards.
 */
public final class WatchedKeys {
  /** The state of the key is not known, so it counts as changed. */
  public static final long UNKNOWN = 0;

  private static final ByteString ZEROS = ByteString.copyFrom(new byte[64]);

  private final Store store;

  /** A version, or for an absent key the complement of its shard's counter. */
  private final Map<ByteString, Long> marks = new TreeMap<>(KeyOrder.UNSIGNED);

  private long keyBytes;
  private boolean isSpoiled;

  public WatchedKeys(Store store) {
    this.store = store;
  }

  /** The keys that a connection of another node watches, with their {@link #marks}. */
  public static WatchedKeys of(Store store, List<ByteString> keys, List<Long> marks) {
    WatchedKeys watched = new WatchedKeys(store);
    for (int i = 0; i < keys.size(); i++) {
      watched.marks.put(keys.get(i), marks.get(i));
    }
    return watched;
  }

  /** In the order of the keys. */
  public List<Long> marks() {
    return List.copyOf(marks.values());
  }

  public boolean isSpoiled() {
    return isSpoiled;
  }

  public Set<ByteString> keys() {
    return marks.keySet();
  }

  public long heldBytes() {
    return keyBytes;
  }

  /** Adds keys, and returns the new ones. They count as changed until they have been read. */
  public List<ByteString> add(List<ByteString> keys) {
    List<ByteString> added = keys.stream().filter(key -> !marks.containsKey(key)).toList();
    added.forEach(key -> marks.put(key, UNKNOWN));
    added.forEach(key -> keyBytes += key.size());
    return added;
  }

  public void read(List<ByteString> keys, Consumer<Reply> done) {
    store.when(
        Futures.all(keys.stream().map(key -> mark(store, key)).toList()),
        found -> {
          for (int i = 0; i < keys.size(); i++) {
            marks.put(keys.get(i), found.get(i));
          }
          done.accept(Reply.OK);
        },
        failure -> done.accept(Failures.of(failure)));
  }

  /** A version, the complement of the counter of an absent key's shard, or {@link #UNKNOWN}. */
  public static CompletableFuture<Long> mark(Store store, ByteString key) {
    return store
        .call(key, Operation.newBuilder().setLook(lookAt(key)))
        .thenCompose(outcome ->
            outcome.getLook().hasVote()
                ? CompletableFuture.completedFuture(outcome.getLook().getMarks(0))
                // A transaction is writing the key. A get waits for it, but has no counter.
                : store
                    .call(key, Requests.exists(key))
                    .thenApply(got -> got.getGet().getVersion()));
  }

  static LookRequest.Builder lookAt(ByteString key) {
    return LookRequest.newBuilder().setPart(Transaction.when(Transaction.absent(key)).request());
  }

  /** Makes EXEC fail, because a WATCH was refused and a pipeline may not have waited for that. */
  public void spoil() {
    isSpoiled = true;
  }

  public boolean hasAbsentKeys() {
    return marks.values().stream().anyMatch(mark -> mark < 0);
  }

  /**
   * Whether each key that was absent has stayed so until some moment of this call. If not, or if
   * that cannot be found out, the keys count as changed from then on.
   */
  public CompletableFuture<Boolean> haveStayedAbsent(Store inTime) {
    List<CompletableFuture<Boolean>> checks = new ArrayList<>();
    marks.forEach((key, before) -> {
      if (before < 0) {
        checks.add(
            mark(inTime, neighbourOf(key))
                .thenCompose(now -> hasStayedAbsent(inTime, key, before, now)));
      }
    });
    return Futures.all(checks)
        .handle((results, failure) -> {
          isSpoiled |= failure != null || results.contains(false);
          return !isSpoiled;
        });
  }

  /**
   * An unused key of the same slot, which shows the shard's counter while EXEC locks the watched
   * one. Leading zeros do not change a key's slot.
   */
  private static ByteString neighbourOf(ByteString key) {
    return ZEROS.concat(KeySlot.keyIn(KeySlot.slot(key)));
  }

  private static CompletableFuture<Boolean> hasStayedAbsent(
      Store store, ByteString key, long before, long now) {
    // SAFETY redis-absent-keys-have-a-history: the key may have been set and deleted again
    if (now < 0 && now != before) {
      return store.client().isUnchanged(key, ~before, ~now);
    }
    return CompletableFuture.completedFuture(now < 0);
  }

  /** Whether each key still has the version that it had. */
  public boolean areUnchangedIn(Rows rows) {
    return !isSpoiled
        && marks.entrySet().stream()
            .allMatch(each ->
                each.getValue() != UNKNOWN
                    && rows.version(each.getKey())
                        .equals(OptionalLong.of(Math.max(0, each.getValue()))));
  }
}
