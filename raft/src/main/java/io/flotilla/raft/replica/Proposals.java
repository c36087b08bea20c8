package io.flotilla.raft.replica;

import io.flotilla.raft.Entry;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftGroup.ProposeCallback;
import java.util.ArrayDeque;

/**
 * One replica's proposals that wait to be applied, by log position. Owned by the loop.
 *
 * <p>A proposal gets a result only if the entry applied at its index has its term. Otherwise its
 * outcome is reported as unknown.
 */
final class Proposals<R> {
  private record Waiting<R>(LogPosition position, ProposeCallback<R> callback) {}

  private final ArrayDeque<Waiting<R>> waiting = new ArrayDeque<>(0);

  /** Remembers a proposal; positions come in ascending index order. */
  void add(LogPosition position, ProposeCallback<R> callback) {
    waiting.add(new Waiting<>(position, callback));
  }

  /** An entry was applied with {@code result}. */
  void complete(Entry entry, R result) {
    while (!waiting.isEmpty() && waiting.peek().position().index() < entry.index()) {
      waiting.poll().callback().onResult(new ProposeResult.Unknown<>());
    }
    if (waiting.isEmpty() || waiting.peek().position().index() > entry.index()) {
      return;
    }
    Waiting<R> head = waiting.remove();
    head.callback()
        .onResult(
            head.position().term() == entry.term()
                ? new ProposeResult.Applied<>(head.position(), result)
                : new ProposeResult.Unknown<>());
  }

  /** Leadership is gone: what was proposed may still commit under another leader, or not. */
  void lose() {
    while (!waiting.isEmpty()) {
      waiting.poll().callback().onResult(new ProposeResult.Unknown<>());
    }
  }
}
