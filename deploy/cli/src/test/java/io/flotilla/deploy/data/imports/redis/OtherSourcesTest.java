package io.flotilla.deploy.data.imports.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.exceptions.JedisDataException;

/** Imports from servers that lack some commands or statistics of Redis, or have more. */
@Tag("process")
final class OtherSourcesTest extends ImportFixture {
  @Test
  void dragonflysFieldsAndMembersWithTtlsAreNotCopiedWithoutThem() throws IOException {
    source.repeat(2, "'HSET', 'h' .. i, 'a', 1, 'token' .. i, 2");
    source.repeat(2, "'SADD', 's' .. i, 'a', 'token' .. i");

    CommandResult result =
        runBehind((request, real) -> {
          if (request.startsWith("FIELDTTL")) {
            return request.endsWith("token2") ? 500 : -1;
          }
          return request.startsWith("INFO")
              ? "dragonfly_version:df-v1.30.0\r\n" + real.get()
              : real.get();
        });

    assertThat(result.out())
        .hasLineCount(2)
        .contains("left\th2\tits fields", "left\ts2\tits fields");
    assertThat(ours("EXISTS h1 s1")).isEqualTo(ours("DBSIZE")).isEqualTo(2L);
  }

  @Test
  void fieldTtlsAreFoundAlthoughInfoDoesNotCountThem() throws IOException {
    source.repeat(2, "'HSET', 'h' .. i, 'a', 1");

    CommandResult result =
        runBehind((request, real) ->
            request.startsWith("HPTTL") ? List.of(request.contains("h2") ? 500 : -1) : real.get());

    assertThat(result.out()).hasLineCount(1).startsWith("left\th2\tits fields");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSourceWithoutTimeKeepsItsTtls(boolean hasTimeInInfo) throws IOException {
    source.call("SET k v EX 5000");

    CommandResult result =
        runBehind((request, real) -> {
          if (request.matches("TIME|PEXPIRETIME .*")) {
            throw new JedisDataException("ERR unknown command");
          }
          return request.startsWith("INFO") && !hasTimeInInfo
              ? real.get().toString().replace("server_time_usec", "other")
              : real.get();
        });

    assertThat(result.succeeded().err().contains("clock of this machine"))
        .isEqualTo(!hasTimeInInfo);
    assertThat((Long) ours("TTL k")).isBetween(4_900L, 5_000L);
  }

  @Test
  void withoutStatisticsTheVerdictSaysSoAndStillCountsTheKeys() throws IOException {
    source.call("MSET a 1 b 2");
    UnaryOperator<Object> bare = info -> info.toString().replaceAll("(?m)^(cmdstat|rdb)_.*", "");
    AtomicInteger scans = new AtomicInteger();
    BiFunction<String, Supplier<Object>, Object> replies =
        (request, real) -> {
          if (request.startsWith("SCAN") && scans.incrementAndGet() == 6) {
            source.call("DEL a");
          }
          return request.startsWith("INFO") ? bare.apply(real.get()) : real.get();
        };

    assertThat(runBehind(replies).succeeded().err())
        .contains("not checked: whether clients wrote")
        .doesNotContain("no client wrote");
    CommandResult second = runBehind(replies);
    assertThat(second.err()).contains("during the import, clients wrote");
    assertThat(second.exit()).isEqualTo(1);
  }

  @Test
  void aCollectionFarBeyondTheHeapIsRefusedFromItsBeginning() throws IOException {
    int elements = (int) (Runtime.getRuntime().maxMemory() / 100 / 10_000);
    source.repeat(elements, "'RPUSH', 'list', string.rep('x', 10000)");

    CommandResult result =
        runBehind((request, real) -> request.startsWith("LLEN") ? 100L * elements : real.get());

    assertThat(result.out())
        .startsWith("left\tlist\tit has about")
        .contains("JDK_JAVA_OPTIONS=-Xmx");
  }

  private CommandResult runBehind(BiFunction<String, Supplier<Object>, Object> replies)
      throws IOException {
    return node.run("import", "--from", own(new OtherServer(source.port, replies)).url());
  }
}
