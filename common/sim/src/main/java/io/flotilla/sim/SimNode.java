package io.flotilla.sim;

import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.EventLoop;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator.SplittableGenerator;

/**
 * A machine with one process: a server or a client.
 *
 * <p>Its disk and clock outlive the process. Loops, calls and wires belong to one run of the
 * process, so create new ones after a crash. One thread.
 */
public final class SimNode {
  private final Simulation simulation;
  private final String name;
  private final int ordinal;
  private final SimDisk disk;
  private final SimClock clock;
  private final SimCallerMemory callerMemory = new SimCallerMemory();
  private ProcessRun life;
  private SimEventLoop transport;
  private int lives = 1;
  private long tasks;
  private long pausedUntilNanos;
  private long stallNanosMax;
  private long connectNanos;
  private long lagNanos;

  SimNode(Simulation simulation, String name, int ordinal) {
    this.simulation = simulation;
    this.name = name;
    this.ordinal = ordinal;
    SplittableGenerator random = simulation.random(name + "/clock");
    this.clock = new SimClock(random.nextLong(1L << 40));
    long ppmMax = simulation.faults().clockPpmMax();
    if (ppmMax > 0) {
      clock.rate(simulation.now(), random.nextLong(-ppmMax, ppmMax + 1));
    }
    this.life = new ProcessRun(name, ordinal);
    this.transport = new SimEventLoop(simulation, this, life, "transport");
    this.disk = new SimDisk(simulation, this);
  }

  /** The name it was made with. */
  public String name() {
    return name;
  }

  /** Its number, from 1, in the order in which nodes were made. */
  public int ordinal() {
    return ordinal;
  }

  /** Whether its process runs (or is paused). */
  public boolean isAlive() {
    return life.isAlive();
  }

  /** How many times its process has been started. */
  public int lives() {
    return lives;
  }

  /** The number of tasks run, across restarts. The process's state changes only when this does. */
  public long tasks() {
    return tasks;
  }

  /** Its disk; contents outlive the process, open files and locks do not. */
  public SimDisk disk() {
    return disk;
  }

  /** The memory that its services hold for callers. */
  public SimCallerMemory callerMemory() {
    return callerMemory;
  }

  /** A new loop of the process now alive. */
  public SimEventLoop loop(String loopName) {
    Check.that(isAlive(), "no loops on a dead node");
    return new SimEventLoop(simulation, this, life, loopName);
  }

  /** Keeps {@code loop}, one of this node's, busy for {@code nanos} after the tasks it has now. */
  public void occupy(EventLoop loop, long nanos) {
    occupy(loop::execute, nanos);
  }

  /** Gives {@code executor} a task that blocks its loop for {@code nanos}. */
  public void occupy(Executor executor, long nanos) {
    executor.execute(() -> simulation.charge(nanos));
  }

  /** Its generator for {@code component}; it goes on after a restart. */
  public SplittableGenerator random(String component) {
    return simulation.random(name + "/" + component);
  }

  /**
   * Kills the process immediately.
   *
   * @param powerLoss whether the page cache is lost too; any part of the unsynced data may survive
   */
  public void crash(boolean powerLoss) {
    if (!isAlive()) {
      return;
    }
    simulation.note(this, powerLoss ? "power loss" : "killed", lives);
    simulation
        .meter()
        .count(powerLoss ? "flotilla_sim_power_losses_total" : "flotilla_sim_kills_total", 1);
    life.end(simulation.now(), powerLoss);
    pausedUntilNanos = 0;
    disk.died(powerLoss);
    simulation.dropCancelledEvents();
  }

  /** Starts a process on a dead node; {@code boot} builds it and may make loops and the rest. */
  public void restart(Runnable boot) {
    Check.that(!isAlive(), "%s is still alive", name);
    lives++;
    simulation.note(this, "started", lives);
    life = new ProcessRun(name, ordinal);
    transport = new SimEventLoop(simulation, this, life, "transport");
    boot.run();
  }

  /** Stops the process for {@code nanos}: nothing of it runs, its timers are late. */
  public void pause(long nanos) {
    simulation.note(this, "paused", nanos);
    simulation.meter().count("flotilla_sim_pauses_total", 1);
    pausedUntilNanos = Math.max(pausedUntilNanos, simulation.now() + nanos);
  }

  /**
   * Starves the machine of processor time: each of its loops waits up to {@code nanosMax} for every
   * short time slice. Zero ends it.
   */
  public void starve(long nanosMax) {
    simulation.note(this, "loops stall", nanosMax);
    stallNanosMax = nanosMax;
  }

  /**
   * Each wire connection that it opens takes {@code nanos}, and loses the frames sent meanwhile.
   */
  public void connectIn(long nanos) {
    simulation.note(this, "connecting takes", nanos);
    connectNanos = nanos;
  }

  /** Wire frames to it take {@code nanos} longer and keep their order. */
  public void lag(long nanos) {
    simulation.note(this, "frames lag", nanos);
    lagNanos = nanos;
  }

  /** Lets its clock run fast by {@code ppm} parts per million, or slow if negative. */
  public void clockRate(long ppm) {
    simulation.note(this, "clock rate", ppm);
    clock.rate(simulation.now(), ppm);
  }

  /** Moves its clock forward by {@code nanos}. */
  public void clockJump(long nanos) {
    Check.that(nanos >= 0, "a monotonic clock never goes back");
    simulation.note(this, "clock jump", nanos);
    clock.jump(nanos);
  }

  @Override
  public String toString() {
    return name;
  }

  long stallNanosMax() {
    return stallNanosMax;
  }

  long lagNanos() {
    return lagNanos;
  }

  long connectNanos() {
    return connectNanos;
  }

  void ranTask() {
    tasks++;
  }

  SimClock clock() {
    return clock;
  }

  ProcessRun life() {
    return life;
  }

  /** The loop on which callbacks of the network run in the process now alive. */
  SimEventLoop transport() {
    return transport;
  }

  boolean isPaused() {
    return pausedUntilNanos > simulation.now();
  }

  long pausedUntilNanos() {
    return pausedUntilNanos;
  }
}
