package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import io.flotilla.v1.MoveMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a client notices while something else happens in the cluster. */
final class EventParts {
  private static final int FILL_OUTSTANDING = 256;
  private static final int MOVED_VALUES = 128 << 10;
  private static final int MOVED_VALUE_BYTES = 1 << 10;

  /** Placement numbers its own groups from 9001. */
  private static final int GID = 1;

  private EventParts() {}

  static void moves(Testbed testbed, Section section) throws Exception {
    Servers cluster = testbed.cluster();
    Driver.fill(
        testbed.sized(MOVED_VALUES),
        FILL_OUTSTANDING,
        i ->
            cluster.client.put(
                ByteString.copyFromUtf8("moved/" + i), Driver.value(MOVED_VALUE_BYTES, i)));
    List<Double> durations = new ArrayList<>();
    Driver.Event change =
        () -> durations.add(Driver.secondsOf(() -> joinOrLeave(cluster, durations.size())));
    Side moving = testbed.driver.beside("moves", cluster.store(), Load.PUT_FEW, seconds -> change);
    // The number of turns is even, so the group has left at the end.
    List<Turns> all =
        testbed.driver.compare(
            List.of(testbed.driver.alone(cluster.store(), Load.PUT_FEW), moving),
            TurnSchedule.ofRates(0, 1, 40));
    Table table = writerTable();
    addWriter(table, "while shards move", all);
    section.add(table);
    List<MoveMessage> moves =
        cluster.client.admin().moves(true).join().getMovesList().stream()
            .filter(move -> move.getPhase().equals("DONE") && move.getBytes() > 0)
            .toList();
    List<Double> pauses = moves.stream().map(MoveMessage::getPauseMs).toList();
    section.add(
        """
        A group joined or left in {} s, in the median. Of {} moves, the median one copied {} MiB and paused its
        shard for {} ms. The longest pause was {} ms.
        """,
        Quantiles.median().compute(durations),
        moves.size(),
        Quantiles.median().compute(moves.stream().map(MoveMessage::getBytes).toList()) / (1 << 20),
        Quantiles.median().compute(pauses),
        Collections.max(pauses));
  }

  /** Restarts a node of the shared cluster, doubles that cluster, and kills one of its nodes. */
  static void nodes(Testbed testbed, Section section) throws Exception {
    Servers cluster = testbed.cluster();
    int count = cluster.ids().size();
    Map<String, Driver.Event> events = new LinkedHashMap<>();
    events.put("Nothing happens.", testbed.pause(10));
    events.put(
        "A node is stopped and started again.",
        () -> {
          cluster.stop(count);
          cluster.launch(count);
          cluster.scope.await("the node is ready", () -> cluster.isReady(count));
          cluster.awaitBalance();
        });
    events.put(
        "Three nodes are added.",
        () -> {
          for (int node = count + 1; node <= 2 * count; node++) {
            cluster.launch(node);
          }
          cluster.awaitBalance();
        });
    events.put(
        "A node is killed with `kill -9`.",
        () -> {
          cluster.kill(1);
          testbed.pause(4).run();
        });
    // A paced load takes the code down other paths than a full one.
    testbed.driver.warm(testbed.driver.side(cluster.store(), Load.PUT_PACED), 6);
    Table table =
        new Table(
            "event",
            "watched for, s",
            "p99, ms",
            "worst p99, ms",
            "slowest put, ms",
            "failed puts");
    for (Map.Entry<String, Driver.Event> event : events.entrySet()) {
      Text.say("%s", event.getKey());
      long start = System.nanoTime();
      Turns turns = testbed.driver.during(event.getValue(), cluster.store(), Load.PUT_PACED);
      table.row(
          event.getKey(),
          Driver.secondsSince(start),
          turns.p99Millis(),
          turns.highest(Turn::p99Millis),
          turns.highest(Turn::longestMillis),
          turns.failed());
    }
    testbed.discard(Setup.PLAIN);
    section.add("A client starts {} puts a second, answered or not:", Load.PUT_PACED.rate());
    section.add(table);
  }

  static Table writerTable() {
    return new Table("the writer", "puts, times those alone", "p99, ms", "slowest put, ms");
  }

  /**
   * @param turns those of the writer alone, and those beside an event
   */
  static void addWriter(Table table, String name, List<Turns> turns) {
    Turns beside = turns.get(1);
    table.row(
        name, beside.over(turns.get(0)), beside.p99Millis(), beside.highest(Turn::longestMillis));
  }

  /** Each join brings a new group. */
  private static void joinOrLeave(Servers cluster, int changes) throws Exception {
    int gid = GID + changes / 2;
    if (changes % 2 == 0) {
      JoinGroup.Builder group = JoinGroup.newBuilder().setGid(gid).addAllNodes(cluster.ids());
      cluster.client.admin().join(JoinRequest.newBuilder().addGroups(group).build()).join();
    } else {
      cluster.client.admin().leave(LeaveRequest.newBuilder().addGids(gid).build()).join();
    }
    cluster.scope.await("the shards have moved", cluster::hasSettledShards);
  }
}
