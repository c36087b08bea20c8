package io.flotilla.bench.cluster;

import io.flotilla.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;

/** The clients of a run: they issue concurrent operations, and finally read every key. */
final class Workload {
  private static final int CALLS_AT_A_BEAT = 3;
  private static final int WRITES_OF_A_CHASE = 4;
  private static final int CHASERS = 3;

  /** How long a client process lives on average. */
  private static final long STAY_NANOS = 20_000_000_000L;

  private final Simulation simulation;
  private final Keys keys;
  private final Recorder recorder = new Recorder();
  private final List<Machine> machines = new ArrayList<>();
  private final List<Lane> lanes = new ArrayList<>();
  private final Door unary;
  private final Door batched;
  private final Lane reader;
  private final List<Lane> chasers = new ArrayList<>();
  private final RandomGenerator random;
  private final long operations;
  private long endNanos;
  private long thinkNanos;
  private int unread;

  /**
   * The size of a workload.
   *
   * @param machines client processes, each with its own session
   * @param lanesEach the maximum of outstanding operations per process
   * @param lanesMax the maximum of outstanding operations in total
   * @param operations the minimum number of operations before the final reads
   * @param thinkNanos the mean pause between two operations of a client
   */
  record Size(int machines, int lanesEach, int lanesMax, long operations, long thinkNanos) {}

  Workload(SimCluster cluster, Keys keys, Size size) {
    this.simulation = cluster.simulation();
    this.keys = keys;
    this.operations = size.operations();
    this.thinkNanos = size.thinkNanos();
    this.random = simulation.random("workload");
    this.unary = cluster.unaryDoor("plain client");
    this.batched = cluster.batchedDoor("batching client");
    for (int number = 1; number <= size.machines(); number++) {
      Duration deadline = Duration.ofMillis(random.nextInt(1_500, 8_000));
      Machine machine = new Machine(new LibraryDoor(cluster, "client" + number, deadline));
      for (int lane = 1; lane <= size.lanesEach() && lanes.size() < size.lanesMax(); lane++) {
        machine.lanes.add(lane(machine.door, "c" + number + "-" + lane));
        lanes.add(machine.lanes.get(lane - 1));
      }
      machines.add(machine);
    }
    this.reader = lane(new LibraryDoor(cluster, "reader", Duration.ofSeconds(20)), "reader");
    Door chasing = new LibraryDoor(cluster, "chaser", Duration.ofSeconds(2));
    for (int number = 1; number <= CHASERS; number++) {
      chasers.add(lane(chasing, "chaser" + number));
    }
  }

  private Lane lane(Door library, String name) {
    return new Lane(simulation, new Doors(library, unary, batched), recorder, keys.names(), name);
  }

  Recorder recorder() {
    return recorder;
  }

  /** Writes every key once, then runs the clients for at least {@code nanos}. */
  void start(long nanos) {
    endNanos = simulation.now() + nanos;
    Iterator<Keys.Key> unwritten = keys.all().iterator();
    lanes.forEach(lane -> simulation.at(0, "first write", () -> fill(lane, unwritten)));
    machines.forEach(this::leaveLater);
  }

  /**
   * For half of the moves, writes keys of the shard back to back during its copy. A copy takes a
   * few milliseconds, so the other clients seldom overlap with one.
   */
  void chase(List<Keys.Key> moving) {
    if (!moving.isEmpty() && random.nextBoolean()) {
      simulation.at(
          0,
          "client chases a move",
          () -> chasers.forEach(chaser -> chase(chaser, moving, WRITES_OF_A_CHASE)));
    }
  }

  private void chase(Lane chaser, List<Keys.Key> moving, int writes) {
    if (writes > 0 && !chaser.isBusy() && !isEnough()) {
      chaser.write(
          moving.get(random.nextInt(moving.size())), () -> chase(chaser, moving, writes - 1));
    }
  }

  /** Stops starting new operations. */
  void stop() {
    endNanos = simulation.now();
  }

  /** Sets the mean pause between a client's operations. */
  void thinkFor(long nanos) {
    thinkNanos = nanos;
  }

  /** Whether all operations have begun and ended. */
  boolean isDone() {
    return isEnough()
        && chasers.stream().noneMatch(Lane::isBusy)
        && lanes.stream().noneMatch(Lane::isBusy);
  }

  /** Reads every key once more. */
  void lookAgain() {
    unread = keys.all().size();
    readNext(keys.all().iterator());
  }

  /** Whether every key has been read once more. */
  boolean isRead() {
    return unread == 0;
  }

  private boolean isEnough() {
    return simulation.now() >= endNanos && recorder.begun() >= operations;
  }

  private void fill(Lane lane, Iterator<Keys.Key> unwritten) {
    if (unwritten.hasNext()) {
      lane.write(unwritten.next(), () -> fill(lane, unwritten));
    } else {
      pause(lane);
    }
  }

  /**
   * Half of the time a client pauses for a random time. Otherwise it waits for the next beat, when
   * all waiting clients use the same key several times in a row, so that their calls overlap.
   */
  private void pause(Lane lane) {
    if (random.nextBoolean()) {
      simulation.at(
          random.nextLong(2 * thinkNanos + 1),
          "client thinks",
          () -> act(lane, keys.draw(random), 1));
    } else {
      long beat = simulation.now() / (2 * thinkNanos) + 1;
      simulation.at(
          beat * 2 * thinkNanos - simulation.now(),
          "clients meet",
          () -> act(lane, keys.hot(beat), CALLS_AT_A_BEAT));
    }
  }

  private void act(Lane lane, Keys.Key key, int times) {
    if (!isEnough()) {
      lane.doSomething(key, () -> next(lane, key, times - 1));
    }
  }

  private void next(Lane lane, Keys.Key key, int times) {
    if (times > 0) {
      act(lane, key, times);
    } else {
      pause(lane);
    }
  }

  /** Now and then a client process ends in the middle of its calls, and another begins. */
  private void leaveLater(Machine machine) {
    simulation.at(
        random.nextLong(2 * STAY_NANOS),
        "client leaves",
        () -> {
          if (!isEnough()) {
            machine.leave(random.nextBoolean());
            leaveLater(machine);
          }
        });
  }

  /** A client process and the clients that share it. */
  private record Machine(LibraryDoor door, List<Lane> lanes) {
    Machine(LibraryDoor door) {
      this(door, new ArrayList<>());
    }

    void leave(boolean isInOrder) {
      if (isInOrder) {
        door.reopen();
      } else {
        door.die();
        lanes.forEach(Lane::die);
      }
    }
  }

  private void readNext(Iterator<Keys.Key> rest) {
    if (rest.hasNext()) {
      String key = rest.next().name();
      long before = recorder.answered();
      simulation.at(
          0,
          "last look",
          () ->
              reader.read(
                  key,
                  () -> {
                    unread -= recorder.answered() > before ? 1 : 0;
                    readNext(rest);
                  }));
    }
  }
}
