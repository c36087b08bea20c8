package io.flotilla.bench.simulation.workload;

import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The clients of a run: they issue concurrent operations, and finally read every key. */
public final class Workload {
  private static final int CALLS_AT_A_BEAT = 3;
  private static final int WRITES_OF_A_CHASE = 4;
  private static final int CHASERS = 3;

  /** How long a client process lives on average. */
  private static final long STAY_NANOS = 20_000_000_000L;

  private final Simulation simulation;
  private final Keys keys;
  private final Recorder recorder = new Recorder();
  private final List<Machine> machines = new ArrayList<>();
  private final List<WorkloadClient> clients = new ArrayList<>();
  private final ClientApi unary;
  private final ClientApi batched;
  private final WorkloadClient reader;
  private final List<WorkloadClient> chasers = new ArrayList<>();
  private final RandomGenerator random;
  private final long operations;
  private long endNanos;
  private long thinkNanos;
  private int unread;

  /**
   * The size of a workload.
   *
   * @param machines client processes, each with its own session
   * @param clientsEach the maximum of outstanding operations per process
   * @param clientsMax the maximum of outstanding operations in total
   * @param operations the minimum number of operations before the final reads
   * @param thinkNanos the mean pause between two operations of a client
   */
  public record Size(
      int machines, int clientsEach, int clientsMax, long operations, long thinkNanos) {}

  public Workload(SimCluster cluster, Keys keys, Size size) {
    this(cluster, keys, size, library -> library);
  }

  /** The first client of each process calls through the API that {@code adapter} makes. */
  public Workload(
      SimCluster cluster, Keys keys, Size size, Function<LibraryApi, ClientApi> adapter) {
    this.simulation = cluster.simulation();
    this.keys = keys;
    this.operations = size.operations();
    this.thinkNanos = size.thinkNanos();
    this.random = simulation.random("workload");
    this.unary = PlainApi.unary(cluster, "plain client");
    this.batched = PlainApi.batched(cluster, "batching client");
    for (int number = 1; number <= size.machines(); number++) {
      Duration deadline = Duration.ofMillis(random.nextInt(1_500, 8_000));
      Machine machine = new Machine(new LibraryApi(cluster, "client" + number, deadline));
      for (int client = 1;
          client <= size.clientsEach() && clients.size() < size.clientsMax();
          client++) {
        ClientApi api = client == 1 ? adapter.apply(machine.api) : machine.api;
        machine.clients.add(client(api, "c" + number + "-" + client));
        clients.add(machine.clients.get(client - 1));
      }
      machines.add(machine);
    }
    this.reader = client(new LibraryApi(cluster, "reader", Duration.ofSeconds(20)), "reader");
    ClientApi chasing = new LibraryApi(cluster, "chaser", Duration.ofSeconds(2));
    for (int number = 1; number <= CHASERS; number++) {
      chasers.add(client(chasing, "chaser" + number));
    }
  }

  private WorkloadClient client(ClientApi library, String name) {
    return new WorkloadClient(
        simulation, new ClientApis(library, unary, batched), recorder, keys.names(), name);
  }

  public Recorder recorder() {
    return recorder;
  }

  /** Writes every key once, then runs the clients for at least {@code nanos}. */
  public void start(long nanos) {
    endNanos = simulation.now() + nanos;
    Iterator<Keys.Key> unwritten = keys.all().iterator();
    clients.forEach(client -> simulation.at(0, "first write", () -> fill(client, unwritten)));
    machines.forEach(this::leaveLater);
  }

  /**
   * For half of the moves, writes keys of the shard back to back during its copy. A copy takes a
   * few milliseconds, so the other clients seldom overlap with one. That can overflow a tiny change
   * log and abort the move, so it is a fault, and none comes before the {@link #start}.
   */
  public void chase(List<Keys.Key> moving) {
    if (endNanos > 0 && !moving.isEmpty() && random.nextBoolean()) {
      simulation.at(
          0,
          "client chases a move",
          () -> chasers.forEach(chaser -> chase(chaser, moving, WRITES_OF_A_CHASE)));
    }
  }

  private void chase(WorkloadClient chaser, List<Keys.Key> moving, int writes) {
    if (writes > 0 && !chaser.isBusy() && !isEnough()) {
      chaser.write(
          moving.get(random.nextInt(moving.size())), () -> chase(chaser, moving, writes - 1));
    }
  }

  /** Stops starting new operations. */
  public void stop() {
    endNanos = simulation.now();
  }

  /** Sets the mean pause between a client's operations. */
  public void thinkFor(long nanos) {
    thinkNanos = nanos;
  }

  /** Whether all operations have begun and ended. */
  public boolean isDone() {
    return isEnough()
        && chasers.stream().noneMatch(WorkloadClient::isBusy)
        && clients.stream().noneMatch(WorkloadClient::isBusy);
  }

  /** Reads every key once more. */
  public void readAllKeys() {
    unread = keys.all().size();
    readNext(keys.all().iterator());
  }

  /** Whether every key has been read once more. */
  public boolean isRead() {
    return unread == 0;
  }

  private boolean isEnough() {
    return simulation.now() >= endNanos && recorder.begun() >= operations;
  }

  private void fill(WorkloadClient client, Iterator<Keys.Key> unwritten) {
    if (unwritten.hasNext()) {
      client.write(unwritten.next(), () -> fill(client, unwritten));
    } else {
      pause(client);
    }
  }

  /**
   * Half of the time a client pauses for a random time. Otherwise it waits for the next beat, when
   * all waiting clients use the same key several times in a row, so that their calls overlap.
   */
  private void pause(WorkloadClient client) {
    if (random.nextBoolean()) {
      simulation.at(
          random.nextLong(2 * thinkNanos + 1),
          "client thinks",
          () -> act(client, keys.draw(random), 1));
    } else {
      long beat = simulation.now() / (2 * thinkNanos) + 1;
      simulation.at(
          beat * 2 * thinkNanos - simulation.now(),
          "clients meet",
          () -> act(client, keys.hot(beat), CALLS_AT_A_BEAT));
    }
  }

  private void act(WorkloadClient client, Keys.Key key, int times) {
    if (!isEnough()) {
      client.doSomething(key, () -> next(client, key, times - 1));
    }
  }

  private void next(WorkloadClient client, Keys.Key key, int times) {
    if (times > 0) {
      act(client, key, times);
    } else {
      pause(client);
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
  private record Machine(LibraryApi api, List<WorkloadClient> clients) {
    Machine(LibraryApi api) {
      this(api, new ArrayList<>());
    }

    void leave(boolean isInOrder) {
      if (isInOrder) {
        api.reopen();
      } else {
        api.die();
        clients.forEach(WorkloadClient::die);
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
