package io.flotilla.bench.measure;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.flotilla.v1.MoveMessage;
import java.util.List;

/** What a client notices while something else happens in the cluster. */
final class EventParts {
  private static final int FILL_OUTSTANDING = 256;
  private static final int MOVED_VALUES = 128 << 10;
  private static final int MOVED_VALUE_BYTES = 1 << 10;

  private EventParts() {}

  static void moves(Lab lab, Section section) throws Exception {
    Cluster cluster = lab.cluster();
    Bystander writer = warmWriter(lab);
    Driver.fill(
        lab.sized(MOVED_VALUES),
        FILL_OUTSTANDING,
        i ->
            cluster.client.put(
                ByteString.copyFromUtf8("moved/" + i), Driver.value(MOVED_VALUE_BYTES, i)));
    // The first moves run code that is not compiled yet.
    cluster.resize(Cluster.GROUPS + 1);
    List<MoveMessage> earlier = cluster.client.admin().moves(true).join().getMovesList();
    long lastId = earlier.stream().mapToLong(MoveMessage::getId).max().orElse(0);

    for (int round = 0; round < lab.rounds; round++) {
      int groups = Cluster.GROUPS + round % 2;
      writer.quiet();
      writer.beside(() -> cluster.resize(groups));
    }
    if (lab.rounds % 2 == 0) {
      cluster.resize(Cluster.GROUPS);
    }
    List<MoveMessage> moves =
        cluster.client.admin().moves(true).join().getMovesList().stream()
            .filter(move -> move.getId() > lastId && move.getPhase().equals("DONE"))
            .toList();
    section.add(table(writer));
    section.add(
        """
        A group joined or left in {} s, in the median. Of {} moves, the median one copied {} MiB and paused its
        shard for {} ms. The longest pause was {} ms.
        """,
        writer.seconds().median(),
        moves.size(),
        Turns.median(moves, MoveMessage::getBytes) / (1 << 20),
        Turns.median(moves, MoveMessage::getPauseMs),
        moves.stream().mapToDouble(MoveMessage::getPauseMs).max().orElseThrow());
  }

  static void failover(Lab lab, Section section) throws Exception {
    Cluster cluster = lab.cluster();
    Bystander writer = warmWriter(lab);
    cluster.spreadLeaders();
    writer.beside(
        () -> {
          Thread.sleep(500);
          cluster.servers.get(0).destroyForcibly();
          Thread.sleep(3_000);
        });
    lab.discardCluster();
    section.add("No put failed, and the slowest one took {} ms.", writer.during.longestMillis());
  }

  private static Bystander warmWriter(Lab lab) throws Exception {
    lab.driver.warm(lab.cluster().store, List.of(Bystander.LOAD));
    return new Bystander(lab, lab.cluster().store);
  }

  private static Table table(Bystander writer) {
    Table table = new Table("the writer", "puts a second", "p50, ms", "p99, ms", "slowest put, ms");
    ImmutableMap.of("before", writer.before, "while shards move", writer.during)
        .forEach(
            (name, turns) ->
                table.row(
                    name,
                    turns.rate(),
                    turns.p50Millis(),
                    turns.p99Millis(),
                    turns.longestMillis()));
    return table;
  }
}
