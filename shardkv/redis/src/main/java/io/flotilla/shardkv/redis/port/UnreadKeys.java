package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The keys that a connection has lately failed to read. A client that has seen the error may remove
 * them, and sends the same bytes as a pipeline that has paused. So a removal that no veto stops
 * runs, and the node warns of it. Owned by the loop.
 */
final class UnreadKeys {
  /** Further keys count as {@link Veto#EVERY_KEY}, which costs at most a needless warning. */
  private static final int COUNT_MAX = 64;

  private record Unread(String reader, long position, long sinceNanos) {}

  private final LongSupplier clock;
  private final Map<Long, Unread> byKey = new TreeMap<>();

  UnreadKeys(LongSupplier clock) {
    this.clock = clock;
  }

  /** Takes the readers of a failed command. A script that declares no key may have read any. */
  void addAll(Map<Long, String> readers, long position) {
    readers.forEach(
        (key, reader) -> {
          if (key != Veto.UNDECLARED) {
            add(key, reader, position);
          } else if (readers.size() == 1) {
            add(Veto.EVERY_KEY, reader, position);
          }
        });
  }

  /** Takes the failed read that ends at a position. */
  void add(long key, String reader, long position) {
    byKey.merge(
        byKey.size() < COUNT_MAX || byKey.containsKey(key) ? key : Veto.EVERY_KEY,
        new Unread(reader, position, clock.getAsLong()),
        (old, fresh) -> new Unread(old.reader, Math.min(old.position, position), fresh.sinceNanos));
  }

  /** Forgets the keys whose read the request repeats. Another read may return only a part. */
  void meet(Command command, Request request) {
    if (byKey.isEmpty()) {
      return;
    }
    long now = clock.getAsLong();
    byKey.values().removeIf(unread -> now - unread.sinceNanos > PausedVetoes.KEPT_NANOS);
    String reader = Removals.reader(command, request);
    for (ByteString saved : Removals.savedKeys(command, request)) {
      long key = Veto.fingerprint(saved);
      Unread unread = byKey.get(key);
      if (unread != null && unread.reader.equals(reader)) {
        byKey.remove(key);
      }
    }
  }

  /** Whether the command that ends at a position may remove or overwrite one of the keys. */
  boolean areEndangeredBy(Command command, Request request, long position) {
    if (byKey.isEmpty()) {
      return false;
    }
    return endangeredKeys(command, request).stream()
        .map(byKey::get)
        .anyMatch(unread -> unread != null && unread.position < position);
  }

  /** These are more than a veto covers, because a needless warning breaks no program. */
  private Collection<Long> endangeredKeys(Command command, Request request) {
    if (Removals.givesLifetime(command, request)) {
      return List.of(Veto.fingerprint(request.word(1)), Veto.EVERY_KEY);
    }
    boolean isFlushOrKeylessScript =
        command.kind() == Command.Kind.ADMIN
            || (command.kind() == Command.Kind.WRITE
                && command.has(Command.Flag.SCRIPT)
                && command.keys(request).isEmpty());
    return isFlushOrKeylessScript ? byKey.keySet() : Veto.against(command, request);
  }
}
