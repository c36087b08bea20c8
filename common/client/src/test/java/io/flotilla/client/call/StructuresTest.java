package io.flotilla.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.client.FakeCluster;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.request.Requests;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The client's own structures, each against the plain one it replaces. */
final class StructuresTest {
  private static final int STEPS = 20_000;

  private final SplittableRandom random = new SplittableRandom(7);

  private static final class Silence implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {}

    @Override
    public void failed(FlotillaException failure) {}
  }

  private static PendingCall call(long deadline) {
    return new PendingCall(
        Requests.get(ByteString.copyFromUtf8("k"), ReadLevel.LINEARIZABLE),
        false,
        0,
        deadline,
        new Silence());
  }

  @Test
  void heapYieldsTheEarliestRemainingEntry() {
    DueHeap<PendingCall> heap = new DueHeap<>();
    List<PendingCall> model = new ArrayList<>();
    long origin = Long.MAX_VALUE - STEPS;
    for (int step = 0; step < STEPS; step++) {
      if (model.isEmpty() || random.nextInt(5) < 3) {
        // Across the overflow of the clock, mostly but not always in order.
        PendingCall added = call(origin + step * 2L + random.nextInt(50));
        heap.add(added);
        model.add(added);
      } else if (random.nextInt(4) == 0) {
        heap.postpone(
            model.get(random.nextInt(model.size())), origin + step * 2L + random.nextInt(50));
      } else {
        PendingCall removed = model.remove(random.nextInt(model.size()));
        heap.remove(removed);
        heap.remove(removed);
      }
      assertThat(heap.size()).isEqualTo(model.size());
      if (!model.isEmpty() && step % 16 == 0) {
        long earliest =
            model.stream().mapToLong(each -> each.dueNanos() - origin).min().orElseThrow();
        assertThat(heap.first().dueNanos() - origin).isEqualTo(earliest);
      }
    }
  }

  @Test
  void aTableOfAttemptsIsAMap() {
    AttemptTable table = new AttemptTable();
    TreeMap<Long, Attempt> model = new TreeMap<>();
    FakeCluster cluster = new FakeCluster(1, 1);
    NodeStreams streams = new NodeStreams(cluster.seams(), List.of("n1:1"), () -> "c", new Deaf());
    ShardRouter.Route route = new ShardRouter.Route(1, 1, new NodeAddress(1, 1, "n1:1", "p1:1"));
    long id = 0;
    for (int step = 0; step < STEPS; step++) {
      if (model.isEmpty() || random.nextInt(5) < 3) {
        id += 1 + random.nextInt(3) * random.nextInt(200);
        Attempt attempt = new Attempt(id, call(1), route, streams.to("n1:1"), false, 1);
        table.add(attempt);
        model.put(id, attempt);
      } else {
        long wanted = random.nextLong(id + 2);
        Long near = model.ceilingKey(wanted);
        long removed = near == null || random.nextInt(4) == 0 ? wanted : near;
        assertThat(table.remove(removed).isPresent()).isEqualTo(model.remove(removed) != null);
      }
      assertThat(table.size()).isEqualTo(model.size());
    }
    assertThat(table.removeAll())
        .isSortedAccordingTo(Comparator.comparingLong(attempt -> attempt.id))
        .containsExactlyElementsOf(model.values());
    assertThat(table.size()).isZero();
  }

  private static final class Deaf implements NodeStream.Listener {
    @Override
    public void onCancelled(Attempt attempt) {}

    @Override
    public void onDenied(List<Attempt> attempts, FlotillaException denial) {}

    @Override
    public void onOutcome(Attempt attempt, Outcome outcome) {}

    @Override
    public void onOver(List<Attempt> unanswered, List<Attempt> unsent) {}
  }

  @Test
  void requestsAndResultsOfOneKindHaveOneNumber() {
    for (Operation.RequestCase request : Operation.RequestCase.values()) {
      String result =
          request == Operation.RequestCase.REQUEST_NOT_SET ? "RESULT_NOT_SET" : request.name();
      assertThat(Outcome.ResultCase.valueOf(result).getNumber()).isEqualTo(request.getNumber());
    }
  }
}
