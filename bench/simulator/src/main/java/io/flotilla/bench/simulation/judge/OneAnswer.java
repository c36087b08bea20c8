package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * An operation has the same result each time it is applied, on every replica and in every group
 * that its shard moves to.
 */
final class OneAnswer implements Judge {
  /** The unique id of an operation. */
  private record Name(long session, int shard, long seq) implements Comparable<Name> {
    @Override
    public int compareTo(Name other) {
      int bySession = Long.compare(session, other.session);
      int byShard = Integer.compare(shard, other.shard);
      return bySession != 0 ? bySession : byShard != 0 ? byShard : Long.compare(seq, other.seq);
    }
  }

  private record Answered(KvResult.Answered answer, List<Integer> gids) {}

  private final TreeMap<Name, Answered> answers = new TreeMap<>();
  private final Runnable crossed;

  /**
   * @param crossed called when a retry is answered by the group that its shard has moved to
   */
  OneAnswer(Runnable crossed) {
    this.crossed = crossed;
  }

  @Override
  public void opened(ObservedReplica replica) {
    int gid = replica.group.gid();
    replica.view.listen((operation, result) -> {
      if (result instanceof KvResult.Answered answered && operation.id().hasSession()) {
        answered(gid, operation, answered);
      }
    });
  }

  private void answered(int gid, KvCommand.Mutate operation, KvResult.Answered answer) {
    Name name = new Name(operation.id().session(), operation.shard(), operation.id().seq());
    Answered known = answers.get(name);
    if (known == null) {
      answers.put(name, new Answered(answer, new ArrayList<>(List.of(gid))));
      return;
    }
    Check.that(
        known.answer().equals(answer),
        "one answer: %s of group %d says %s, it said %s before",
        name,
        gid,
        answer,
        known.answer());
    if (!known.gids().contains(gid)) {
      known.gids().add(gid);
      crossed.run();
    }
  }
}
