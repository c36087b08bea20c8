package io.flotilla.shardkv.group;

import io.flotilla.raft.Entry;
import io.flotilla.shardkv.rules.command.KvCommand;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Holds commands between {@link Prefetch} and apply, so that each is decoded once. At most one
 * prefetched batch; on the group's loop.
 */
final class CommandQueue {
  private final ArrayDeque<Decoded> waiting = new ArrayDeque<>(0);

  private record Decoded(long index, Optional<KvCommand> command) {}

  /** Decodes the command of an entry that will be applied later; empty if it is malformed. */
  Optional<KvCommand> add(Entry entry) {
    Optional<KvCommand> command = KvCommandCodec.decode(entry.data());
    waiting.add(new Decoded(entry.index(), command));
    return command;
  }

  /** The command of the entry that is applied now, added before or not. */
  Optional<KvCommand> take(Entry entry) {
    while (!waiting.isEmpty() && waiting.element().index() <= entry.index()) {
      Decoded next = waiting.remove();
      if (next.index() == entry.index()) {
        return next.command();
      }
    }
    return KvCommandCodec.decode(entry.data());
  }

  /** Drops commands that will never be applied, or are about to be added again. */
  void clear() {
    waiting.clear();
  }
}
