package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The vetoes of a pipeline that has all its replies. The protocol does not say whether it has ended
 * or only paused. So the next use of a key decides: a new read lifts its veto, and a removal
 * resumes it. Owned by the loop.
 */
final class PausedVetoes {
  /** This outlasts a pause of a client or a network. A later write belongs to other work. */
  private static final long KEPT_NANOS = 60_000_000_000L;

  private static final String ADVICE = "; if you have seen that refusal, repeat this command";

  /** The veto is empty once it was resumed. */
  private record Paused(Optional<Veto> veto, long sinceNanos) {}

  private final LongSupplier clock;

  /** The oldest come first. */
  private final Map<Long, Paused> byKey = new LinkedHashMap<>();

  PausedVetoes(LongSupplier clock) {
    this.clock = clock;
  }

  void add(long key, Veto veto) {
    expire();
    long kept = byKey.containsKey(key) || byKey.size() < Veto.COUNT_MAX ? key : Veto.EVERY_KEY;
    // The advised repetition must run, also if its pipeline has been refused the read again.
    if (!byKey.containsKey(kept) || find(kept).isPresent()) {
      put(kept, Optional.of(veto));
    }
  }

  /** Lifts the vetoes that the request makes needless, and hands over those that must stop it. */
  void meet(Command command, Request request, BiConsumer<Long, Veto> resumed) {
    if (byKey.isEmpty()) {
      return;
    }
    expire();
    for (ByteString saved : Removals.savedKeys(command, request)) {
      long key = Veto.fingerprint(saved);
      find(key)
          .filter(veto -> veto.reader.equals(command.name()) || Removals.readsInBulk(command))
          .ifPresent(lifted -> byKey.remove(key));
    }
    for (long key : Veto.against(command, request)) {
      Optional<Veto> veto = find(key);
      if (veto.isPresent()) {
        put(key, Optional.empty());
        resumed.accept(key, withAdvice(veto.get()));
      }
    }
  }

  private Optional<Veto> find(long key) {
    return Optional.ofNullable(byKey.get(key)).flatMap(Paused::veto);
  }

  private void put(long key, Optional<Veto> veto) {
    byKey.remove(key);
    byKey.put(key, new Paused(veto, clock.getAsLong()));
  }

  private void expire() {
    Iterator<Paused> oldest = byKey.values().iterator();
    while (oldest.hasNext() && clock.getAsLong() - oldest.next().sinceNanos > KEPT_NANOS) {
      oldest.remove();
    }
  }

  private static Veto withAdvice(Veto veto) {
    String line = veto.error.line() + ADVICE;
    return new Veto(
        veto.start,
        new Reply.Failure(line, veto.error.refusal()),
        Veto.SEVERAL,
        /* outlastsPause= */ false);
  }
}
