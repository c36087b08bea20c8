package io.flotilla.bench.simulation.workload;

import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.workload.RedisSteps.Step;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.sim.Simulation;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.serial.Effect;
import io.flotilla.sim.history.serial.ListTransaction;
import io.flotilla.sim.history.serial.SerializabilityChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the clients of the Redis port have seen, and its judge. */
final class RedisHistory {
  private final Simulation simulation;
  private final List<ListTransaction> transactions = new ArrayList<>();
  private final List<List<Effect>> pipelines = new ArrayList<>();
  private long unknownIncrements;

  RedisHistory(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Every error but UNKNOWN promises that the command has had no effect. */
  static OpStatus statusOf(Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      return failure.line().startsWith("UNKNOWN") ? OpStatus.UNKNOWN : OpStatus.FAIL;
    }
    return OpStatus.OK;
  }

  /** Records a pipeline that has just got its last reply. */
  void add(String client, long beginNanos, List<Step> steps, List<Reply> replies) {
    List<Effect> effects = new ArrayList<>();
    int end = 0;
    for (Step step : steps) {
      end += step.requests().size();
      Reply last = replies.get(end - 1);
      if (statusOf(last) == OpStatus.OK) {
        step.effect().apply(last).ifPresent(effects::add);
      } else if (statusOf(last) == OpStatus.UNKNOWN) {
        add(client, beginNanos, OpStatus.UNKNOWN, step.planned());
        unknownIncrements += step.requests().get(0).text(0).equals("INCR") ? 1 : 0;
      }
    }
    effects.forEach(effect -> add(client, beginNanos, OpStatus.OK, effect));
    pipelines.add(effects);
  }

  void add(String client, long beginNanos, OpStatus status, Effect effect) {
    String name = client + "." + transactions.size();
    transactions.add(
        new ListTransaction(name, beginNanos, simulation.now(), status, List.of(effect)));
  }

  long count(OpStatus status) {
    return transactions.stream().filter(each -> each.status() == status).count();
  }

  /**
   * @param lists as the last read has found them
   * @param counts the replies of INCR
   */
  void judge(List<Effect.Read> lists, Set<Long> counts, long counter) {
    Optional<String> anomaly = SerializabilityChecker.anomaly(transactions);
    Check.that(anomaly.isEmpty(), "redis: strict serializability: %s", anomaly.orElse(""));
    pipelines.forEach(effects -> lists.forEach(list -> requireOrder(effects, list)));
    Check.that(
        counts.stream().allMatch(count -> count <= counter)
            && counter <= counts.size() + unknownIncrements,
        "redis: the counter is %d after %d answered and %d unknown INCRs",
        counter,
        counts.size(),
        unknownIncrements);
  }

  /** Each step of a pipeline must find a list at least as long as the earlier ones have left it. */
  private static void requireOrder(List<Effect> pipeline, Effect.Read list) {
    int length = 0;
    for (Effect effect : pipeline) {
      for (Effect.Read read : effect.reads()) {
        if (read.key().equals(list.key())) {
          Check.that(read.elements().size() >= length, "redis: out of order: %s", pipeline);
          length = read.elements().size();
        }
      }
      for (Effect.Append append : effect.appends()) {
        if (append.key().equals(list.key())) {
          int position = list.elements().indexOf(append.element());
          Check.that(position >= length, "redis: out of order: %s", pipeline);
          length = position + 1;
        }
      }
    }
  }
}
