package io.flotilla.bench.simulation.shardkv.redis;

import static io.flotilla.bench.simulation.scene.RedisScene.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.scene.RedisScene;
import io.flotilla.bench.simulation.workload.redis.RedisLink;
import io.flotilla.shardkv.redis.script.Programs;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The warning for a removal that runs after a failed read, in virtual time. */
@Tag("slow")
class RedisUnreadRemovalsTest {
  private static final String REFUSED_READ = "HSCAN hash 0 MATCH " + "?".repeat(300);
  private static final String SCRIPT = "EVAL `return redis.call(unpack(ARGV))` ";
  private static final List<String> FORMS =
      List.of("#", "MULTI; #; EXEC", SCRIPT + "1 hash #", SCRIPT + "0 #");

  private final RedisScene redis = new RedisScene();
  private final RedisLink link = redis.connect(1);

  @Test
  void aRemovalAfterAPauseIsStoppedOrWarnedOf() {
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      for (String read : FORMS) {
        for (String removal : FORMS) {
          for (String rest : List.of("", "; PING", "; HDEL hash f")) {
            RedisLink user = redis.connect(node);
            redis.ask(user, "HSET hash f v");
            redis.ask(user, read.replace("#", REFUSED_READ) + rest);
            long refusals = redis.simulation.meter().counted("flotilla_redis_refusals_total");
            long warnings = warningsOf(user, removal.replace("#", "DEL hash"));

            if (redis.ask(link, "HLEN hash").equals("0")) {
              assertThat(warnings).as("%s%s, then %s", read, rest, removal).isEqualTo(1);
            } else {
              assertThat(redis.simulation.meter().counted("flotilla_redis_refusals_total"))
                  .isGreaterThan(refusals);
            }
            passAMinute();
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FLUSHDB",
        "PEXPIRE hash 1",
        "HSCAN hash 0 MATCH none; DEL hash",
        "GET hash; DEL hash"
      })
  void otherWaysToLoseTheKeyAreWarnedOf(String removal) {
    redis.ask(link, "SELECT 1; HSET hash f v; " + REFUSED_READ);

    assertThat(warningsOf(link, removal)).isEqualTo(1);
  }

  @Test
  void theWarningCoversAnyNumberOfKeys() {
    for (int i = 0; i < 100; i++) {
      redis.ask(link, "COPY k" + i + " to DB 1");
    }

    assertThat(warningsOf(link, "DEL k99")).isEqualTo(1);
  }

  @Test
  void theWarningCoversTransactionsOfAnySize() {
    for (String reads : List.of("PING; ".repeat(100) + "GET k", "MGET k " + "x".repeat(2_000))) {
      RedisLink user = redis.connect(1);
      redis.ask(user, "MULTI; " + reads + "; LASTSAVE; EXEC");

      assertThat(warningsOf(user, "DEL k")).isEqualTo(1);
      passAMinute();
    }
  }

  @Test
  void afterAnOutageOnlyARemovalThatRunsIsWarnedOf() {
    String repeated = "LRANGE list 0 -1; DEL list";
    sendInAnOutage(repeated + "; HGETALL hash; DBSIZE; DEL hash");

    assertThat(warningsOf(link, repeated)).isZero();
    assertThat(warningsOf(link, "DEL hash")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    SCRIPT + "0 GET k, DEL k",
    "GET k, " + SCRIPT + "0 DEL k",
    SCRIPT + "1 other GET k, DEL k",
    "GET k, " + SCRIPT + "1 other DEL k",
    SCRIPT + "1 k GET k, " + SCRIPT + "1 k DEL k",
    "SET k v GET, SET k w",
    "RPUSH archive v, LTRIM list 1 -1",
    "COPY hash to, RENAMENX hash other; DEL other",
    "COPY list to, LPOP list",
    "GET k, MULTI; GET k; DISCARD; DEL k",
    "GET k, WATCH w; SET w v; MULTI; GET k; EXEC; DEL k",
    "BITFIELD k GET u8 0, SET k w",
    "SELECT 1; KEYS *, FLUSHDB",
    "GET k; STRLEN k, GET k; DEL k",
    "GET k, SET other v; MULTI; DEL k; EXEC; GET k"
  })
  void eachKindOfReadCountsAfterAnyPause(String read, String removal) {
    sendInAnOutage(read);
    passAMinute();

    assertThat(warningsOf(link, removal)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {SCRIPT + "1 k INCR k", "MULTI; GET k; DEL k; EXEC", "SET k GET"})
  void aRepetitionCausesNoWarning(String commands) {
    sendInAnOutage(commands);

    assertThat(warningsOf(link, commands + "; DEL k")).isZero();
  }

  @Test
  void aReadOfUnknownKeysCountsForAll() {
    String huge = SCRIPT + "0" + (" " + "x".repeat(1 << 20)).repeat(21);
    List<String> reads = List.of("SORT ids GET k*", "FCALL drain 0", "SWAPDB 0 1", huge);

    reads.forEach(read -> redis.ask(redis.connect(1), read + "; DEL k1"));

    assertThat(redis.simulation.meter().counted("flotilla_redis_unread_removals_total"))
        .isEqualTo(reads.size());
  }

  @Test
  void aScriptThatOnlyThePortLacksRemovesNothing() {
    String text = "--" + "x".repeat(65_000);
    for (int i = 0; i < 64; i++) {
      assertThat(warningsOf(link, "SCRIPT LOAD " + text + i)).isZero();
    }
    assertThat(warningsOf(link, "SCRIPT LOAD " + text)).isPositive();
    redis.ask(link, "SET k v; SCRIPT LOAD " + text + text);

    for (String lost : List.of(text + 0, text + text)) {
      String calls = "EVALSHA " + Programs.sha(ByteString.copyFromUtf8(lost)) + " 1 k; DEL k";
      assertThat(redis.ask(link, calls + "; GET k")).endsWith("nothing is removed; v");
      assertThat(redis.ask(link, "MULTI; " + calls + "; EXEC; GET k")).endsWith("; v");
    }
    assertThat(redis.ask(link, "EVAL " + text + "0 1 k; DEL k")).isEqualTo("nil; 1");
  }

  @Test
  void aFailureThatConcernsNoOtherKeyLeavesItsWritesUncounted() {
    for (String failed :
        List.of("SORT ids", "MULTI; GET k; GET; EXEC", "RPUSH list " + "x".repeat(1_000_000))) {
      assertThat(redis.ask(link, failed + "; SET k v")).contains("ERR").endsWith("; OK");
    }

    assertThat(redis.simulation.meter().counted("flotilla_redis_unread_removals_total")).isZero();
  }

  @Test
  void otherWritesCauseNoWarning() {
    redis.ask(link, "HSET hash f v");
    redis.ask(link, REFUSED_READ);
    assertThat(warningsOf(link, "DEL other; HSETNX hash g v")).isZero();

    for (int second = 0; second < 61; second++) {
      redis.scene.pass(1_000 * MILLI);
      redis.ask(link, "PING");
    }
    assertThat(warningsOf(link, "DEL hash")).isZero();
  }

  private void sendInAnOutage(String commands) {
    redis.ask(link, "HSET hash f v");
    redis.scene.nodes(2, 4).forEach(node -> node.crash(false));
    assertThat(warningsOf(link, commands)).isZero();
    List.of(2, 3, 4).forEach(redis.scene::restart);
    redis.scene.pass(10_000 * MILLI);
  }

  private long warningsOf(RedisLink user, String commands) {
    long before = redis.simulation.meter().counted("redis warnings");
    redis.ask(user, commands);
    return redis.simulation.meter().counted("redis warnings") - before;
  }

  private void passAMinute() {
    redis.scene.pass(61_000 * MILLI);
  }
}
