package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Tries the comparison itself on real stores whose true ratios are known. */
final class CheckPart {
  /** One node each, because its code is compiled in a third of the time. */
  private static final Setup SETUP = Setup.PLAIN.withNodes(1);

  private CheckPart() {}

  /** A client that makes five puts for every four, and so does a fifth fewer. */
  private record Slower(Target client, AtomicLong puts) implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      return client.get(key);
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      CompletableFuture<Void> put = client.put(key, value);
      return puts.incrementAndGet() % 4 == 0
          ? put.thenCompose(done -> client.put(key, value))
          : put;
    }
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    Store first = testbed.start(SETUP.named("first")).store();
    Store second = testbed.start(SETUP.named("second")).store();
    Store slower = second.through("slower", new Slower(second.client(), new AtomicLong()));
    List<Turns> turns =
        testbed.driver.compare(
            List.of(first, second, slower), Load.PUT_MANY, TurnSchedule.ofRates(21, 0.5, 70));
    Table table = new Table("the second store", "true ratio of the puts", "measured");
    table.row("is equal to the first", "1", turns.get(1).over(turns.get(0)));
    table.row("is a fifth slower", "0.8", turns.get(2).over(turns.get(0)));
    section.add(table);
  }
}
