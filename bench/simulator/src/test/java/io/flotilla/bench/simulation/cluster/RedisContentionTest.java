package io.flotilla.bench.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.workload.RedisLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Many connections use one key, in virtual time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedisContentionTest {
  private static final int CONNECTIONS = 16;
  private static final int ROUNDS = 10;
  private static final int COMMANDS = CONNECTIONS * ROUNDS;

  private final RedisScene redis = new RedisScene();

  private record Cost(long nanos, List<String> replies) {}

  @Test
  void hotCounterIsNoSlowerThanSpreadOnes() {
    Cost spread = run(1, number -> "INCR spread" + number);
    Cost hot = run(1, number -> "INCR hot");

    assertThat(hot.replies()).doesNotHaveDuplicates().contains("1", Integer.toString(COMMANDS));
    assertThat(hot.nanos()).isLessThan(spread.nanos() * 21 / 20);
  }

  @Test
  void pipelineOfOneKeySharesLogEntries() {
    RedisLink link = redis.connect(1);
    redis.ask(link, "DEL shared");
    long entries = redis.entries();

    String replies = redis.ask(link, "INCR shared; GET shared; ".repeat(100) + "DECR shared");

    assertThat(replies).startsWith("1; 1; 2; 2").endsWith("100; 100; 99");
    assertThat(redis.entries() - entries).isLessThanOrEqualTo(3);
  }

  @Test
  void rewritesOfAHotKeyFromAllNodesAllSucceed() {
    Cost hot = run(4, number -> number % 4 == 0 ? "INCR mixed" : "INCRBYFLOAT mixed 1");

    assertThat(hot.replies()).doesNotHaveDuplicates().contains("1", Integer.toString(COMMANDS));
  }

  @Test
  void transactionsOverTheSameKeysAllSucceed() {
    Cost hot = run(4, number -> "MULTI; INCR left; INCR right; EXEC");

    assertThat(hot.replies())
        .doesNotHaveDuplicates()
        .contains("[160 160]")
        .allMatch(reply -> reply.matches("\\[(\\d+) \\1]"));
  }

  @Test
  void pipelineOfDifferentKeysTakesAboutAsLongAsOneCommand() {
    RedisLink link = redis.connect(1);
    String pipeline =
        IntStream.range(0, 50)
            .mapToObj(i -> "APPEND p" + i + " x")
            .collect(Collectors.joining("; "));
    redis.ask(link, pipeline);
    long begin = redis.simulation.now();
    redis.ask(link, "APPEND p0 x");
    long one = redis.simulation.now() - begin;

    redis.ask(link, pipeline);

    assertThat(redis.simulation.now() - begin).isLessThan(6 * one);
  }

  /** Each connection sends its command again when it has the reply. */
  private Cost run(int nodes, IntFunction<String> commandOfConnection) {
    List<RedisLink> links =
        IntStream.range(0, CONNECTIONS).mapToObj(i -> redis.connect(1 + i % nodes)).toList();
    links.forEach(link -> redis.ask(link, "DEL nothing"));
    List<String> replies = new ArrayList<>();
    long begin = redis.simulation.now();
    for (int number = 0; number < CONNECTIONS; number++) {
      repeat(links.get(number), commandOfConnection.apply(number), ROUNDS, replies);
    }
    redis.scene.until("all commands are answered", () -> replies.size() == COMMANDS);
    return new Cost(redis.simulation.now() - begin, replies);
  }

  private void repeat(RedisLink link, String command, int times, List<String> replies) {
    if (times > 0) {
      var unused =
          redis
              .send(link, command)
              .thenAccept(
                  texts -> {
                    replies.add(texts.get(texts.size() - 1));
                    repeat(link, command, times - 1, replies);
                  });
    }
  }
}
