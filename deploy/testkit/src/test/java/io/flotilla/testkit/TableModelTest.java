package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.mix.library.TableApplication;
import io.flotilla.bench.simulation.mix.library.TableUser;
import io.flotilla.client.PutOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator's model of a table on the fake, where a transaction can have real threads. */
@Tag("seeds")
final class TableModelTest implements TableUser.World {
  private static final int SEEDS = Integer.getInteger("flotilla.tableSeeds", 6);
  private static final int STEPS = 400;

  private final Set<String> reached = new TreeSet<>();

  @Test
  void everyQueryMatchesAPlainMap() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      try (FakeFlotilla fake = new FakeFlotilla(Instant.EPOCH)) {
        run(fake, seed % 3 != 0, new Random(seed));
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("seed " + seed, failure);
      }
    }

    assertThat(reached).containsAll(TableUser.SITUATIONS);
  }

  private void run(FakeFlotilla fake, boolean hasNames, Random random) {
    Set<String> residents = new TreeSet<>();
    List<TableUser> users =
        Stream.of("a", "b")
            .map(name ->
                new TableUser(
                    this, new TableApplication(fake.blocking(), hasNames), name, residents, random))
            .toList();
    TableApplication operator = new TableApplication(fake.blocking(), hasNames);
    for (int step = 1; step <= STEPS; step++) {
      users.get(random.nextInt(users.size())).step();
      fake.advance(Duration.ofMillis(random.nextInt(50) == 0 ? 61_000 : random.nextInt(200)));
      if (random.nextInt(25) == 0) {
        operator.operate(random);
      }
      if (step % 100 == 0) {
        assertThat(operator.differences()).isEmpty();
      }
    }
  }

  @Override
  public PutOptions endingIn(Duration time) {
    return PutOptions.ttl(time);
  }

  @Override
  public void reached(String situation) {
    reached.add(situation);
  }

  @Override
  public boolean together(Runnable first, Runnable second) {
    Stream.of(first, second)
        .map(task -> CompletableFuture.runAsync(task, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
    return true;
  }
}
