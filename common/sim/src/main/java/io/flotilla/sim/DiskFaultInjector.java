package io.flotilla.sim;

import io.flotilla.base.runtime.DiskException;
import java.util.EnumMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Decides how long a node's disk calls take, and which of them fail or crash the node. */
final class DiskFaultInjector {
  private final Simulation simulation;
  private final SimNode node;
  private final RandomGenerator random;
  private final Map<IoKind, Integer> failAfter = new EnumMap<>(IoKind.class);
  private DiskTiming timing = DiskTiming.SSD;
  private DiskOutage outage = DiskOutage.NONE;
  private boolean hasFailedRead;
  private long slowFactor = 1;
  private long syncDelayNanos;
  private long syncDelayEndNanos;
  private long mutations;
  private long crashAtMutation = Long.MAX_VALUE;
  private boolean crashLosesPower;

  DiskFaultInjector(Simulation simulation, SimNode node, RandomGenerator random) {
    this.simulation = simulation;
    this.node = node;
    this.random = random;
  }

  void timing(DiskTiming changed) {
    timing = changed;
  }

  void slow(long factor) {
    slowFactor = factor;
  }

  void delaySyncs(long eachNanos, long endNanos) {
    syncDelayNanos = eachNanos;
    syncDelayEndNanos = endNanos;
  }

  /** The {@code n}-th call of {@code kind} from now on fails. */
  void fail(IoKind kind, int n) {
    failAfter.put(kind, n);
  }

  void outage(DiskOutage changed) {
    outage = changed;
  }

  /** Whether a read has ever met an I/O error. */
  boolean hasFailedRead() {
    return hasFailedRead;
  }

  long mutations() {
    return mutations;
  }

  /** The node dies instead of the {@code n}-th change from now on. */
  void crashBefore(long n, boolean powerLoss) {
    crashAtMutation = mutations + n;
    crashLosesPower = powerLoss;
  }

  boolean isCrashPending() {
    return crashAtMutation != Long.MAX_VALUE;
  }

  /** Throws if the process is dead. */
  void alive() {
    if (!node.isAlive()) {
      throw new SimCrash(node.name());
    }
  }

  /** Every call starts here, and fails if an outage covers it. */
  void admit(DiskCall call, String path) throws DiskException {
    alive();
    if (!outage.covers(call, path) || simulation.isIdle()) {
      return;
    }
    if (random.nextDouble() < outage.share()) {
      simulation.meter().count(DiskOutage.counter(call), 1);
      simulation.meter().count(DiskOutage.counter(outage.cause()), 1);
      simulation.note(node, "disk call fails", call.label().hashCode());
      refuse(call, node.name() + ": " + call.label() + " " + path + ": " + outage.cause().text);
    }
  }

  private void refuse(DiskCall call, String message) throws DiskException {
    switch (outage.cause()) {
      case DEFECT -> throw new SimDefect(message);
      case NO_BUFFER -> {
        OutOfMemoryError error = new OutOfMemoryError(message);
        error.initCause(new SimDefect(message));
        throw error;
      }
      case IO_ERROR -> {
        // These go on to fail as single I/O errors do, with the effects that those have.
        switch (call) {
          case READ -> fail(IoKind.READ, 1);
          case WRITE -> fail(IoKind.WRITE, 1);
          case SYNC -> fail(IoKind.SYNC, 1);
          default -> throw new DiskException.Broken(message);
        }
      }
      default -> throw new DiskException.Broken(message);
    }
  }

  /** A call that reaches the device: dies, fails or takes its time. */
  void begin(IoKind kind, long digest, long bytes) throws DiskException {
    if (isDoomed(kind)) {
      die();
    }
    spend(kind, bytes);
    note(kind, digest);
    if (isFailing(kind)) {
      hasFailedRead |= kind == IoKind.READ;
      throw injected(kind);
    }
  }

  /** Whether the node dies at this call; counts it. */
  boolean isDoomed(IoKind kind) {
    alive();
    return kind != IoKind.READ && ++mutations == crashAtMutation;
  }

  /** Kills the node and unwinds the running task. */
  void die() {
    crashAtMutation = Long.MAX_VALUE;
    node.crash(crashLosesPower);
    throw new SimCrash(node.name());
  }

  void spend(IoKind kind, long bytes) {
    FaultPlan.Io io = simulation.faults().io();
    boolean syncs = kind == IoKind.SYNC || kind == IoKind.DIR_SYNC;
    long nanos = syncs ? timing.syncNanos(random) : timing.callNanos(random, bytes);
    long stuck =
        syncs ? Math.max(0, Math.min(syncDelayNanos, syncDelayEndNanos - simulation.now())) : 0;
    if (io.slow() > 0 && random.nextDouble() < io.slow()) {
      simulation.meter().count("flotilla_sim_slow_io_total", 1);
      stuck += random.nextLong(io.slowNanosMax());
    }
    // The slow factor does not apply to a stall; one call would otherwise outlast the faults by
    // many elections.
    simulation.charge(nanos * slowFactor + stuck);
  }

  void note(IoKind kind, long digest) {
    simulation.note(node, kind.label, digest);
  }

  /** Whether this call fails, by request or at random. */
  boolean isFailing(IoKind kind) {
    int left = failAfter.getOrDefault(kind, 0);
    if (left > 0) {
      failAfter.put(kind, left - 1);
      if (left == 1) {
        return true;
      }
    }
    FaultPlan.Io io = simulation.faults().io();
    double probability =
        switch (kind) {
          case READ -> io.readError();
          case WRITE, LENGTH, NAME -> io.writeError();
          case SYNC, DIR_SYNC -> io.syncError();
        };
    return probability > 0 && random.nextDouble() < probability;
  }

  DiskException injected(IoKind kind) {
    simulation.meter().count("flotilla_sim_io_errors_total", 1);
    String message = node.name() + ": " + kind.label + ": input/output error";
    return kind == IoKind.READ
        ? new DiskException.Unreadable(message)
        : new DiskException.Broken(message);
  }
}
