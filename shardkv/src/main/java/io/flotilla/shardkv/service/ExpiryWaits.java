package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.service.message.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Holds calls that wait for the voters' clocks or for the reaper. Bounded; owned by the loop. */
final class ExpiryWaits {
  private static final long CHECK_NANOS = 5_000_000;
  private static final int CALLS_MAX = 4_096;
  private static final long BYTES_MAX = 64L << 20;

  private final EventLoop loop;
  private final Consumer<PendingOperation> readmit;
  private List<Waiting> waiting = new ArrayList<>();
  private long bytes;

  private record Waiting(OpenGroup group, PendingOperation operation, BooleanSupplier isReady) {}

  ExpiryWaits(EventLoop loop, Consumer<PendingOperation> readmit) {
    this.loop = loop;
    this.readmit = readmit;
  }

  /** Admits the call again when it is ready, or when its group is no longer led here. */
  void add(OpenGroup group, PendingOperation operation, BooleanSupplier isReady) {
    if (waiting.size() >= CALLS_MAX || bytes > BYTES_MAX) {
      operation.complete(Refusals.busy());
      return;
    }
    if (waiting.isEmpty()) {
      loop.schedule(CHECK_NANOS, this::check);
    }
    bytes += operation.sizeBytes();
    waiting.add(new Waiting(group, operation, isReady));
  }

  private void check() {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    bytes = 0;
    for (Waiting each : all) {
      if (each.operation.isOver(loop.nanoTime())) {
        each.operation.complete(Refusals.outOfTime());
      } else if (!each.group.machine().isOpen()
          || !each.group.isLedHere()
          || each.isReady.getAsBoolean()) {
        readmit.accept(each.operation);
      } else {
        add(each.group, each.operation, each.isReady);
      }
    }
  }
}
