package io.flotilla.bench.simulation.shardkv.redis;

import static io.flotilla.bench.simulation.scene.RedisScene.MILLI;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.scene.RedisScene;
import io.flotilla.bench.simulation.workload.redis.RedisLink;
import io.flotilla.shardkv.redis.dump.DumpFormat;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.WorkLimit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Redis would run and the port refuses, in virtual time. Libraries hide these errors. */
@Tag("slow")
class RedisRefusalsTest {
  private static final String REFUSALS = "flotilla_redis_refusals_total";
  private static final String ENDLESS = "EVAL `while true do end` 0";
  private static final String REFUSED_READ = "HSCAN hash 0 MATCH " + "?".repeat(300);
  private static final String DELETING_SCRIPT = "EVAL `return redis.call('del', KEYS[1])` 1 hash";
  private static final String HALF = "x".repeat(600_000);

  private final RedisScene redis = new RedisScene();
  private final RedisLink link = redis.connect(1);

  @Test
  void eachLimitIsCounted() {
    redis.ask(link, "HSET hash f v; SET half " + HALF + "; RPUSH list" + " x".repeat(30_000));
    List<String> refused =
        List.of(
            "MULTI; " + repeat(16_385, "SET key# v") + "; EXEC",
            "MULTI; " + repeat(57, "RPUSH jobs " + HALF) + "; EXEC",
            "MSET a v " + repeat(14, "{a}# " + HALF).replace(";", ""),
            "SET a " + HALF.repeat(18),
            "APPEND half " + HALF.repeat(17),
            "RPUSH jobs " + "x".repeat(1_000_000),
            "EVAL `for i = 1, 14 do redis.call('mset', 'a', 1, '{a}' .. i, ARGV[1]) end` 0 " + HALF,
            "EVAL `for i = 1, 2 do redis.call('publish', 'c', ARGV[1]) end` 0 " + HALF,
            "EVAL " + "-".repeat(65_537) + " 0",
            "EVAL `string.rep('x', 4e7)` 0",
            "LCS half half",
            REFUSED_READ,
            "COPY half a DB 1",
            "MULTI; " + repeat(60, "GET half") + "; EXEC",
            "MULTI; " + repeat(600, "LPOS list y") + "; EXEC",
            "MULTI; SET a 1; " + ENDLESS + "; EXEC",
            ENDLESS);

    for (String commands : refused) {
      long before = counted(REFUSALS);
      String replies = redis.ask(link, commands).replace("QUEUED; ", "");
      assertThat(counted(REFUSALS)).as(replies).isGreaterThan(before);
    }
  }

  @Test
  void aRestoreThatIsTooLargeIsCountedAndReplacesNothing() {
    redis.ask(link, "SET k old");
    List<ByteString> payloads =
        List.of(
            DumpFormat.encode(RedisScene.bytes(HALF.repeat(18))),
            listOf(1, HALF + HALF),
            listOf(15, HALF),
            listOf(30, HALF));
    for (ByteString payload : payloads) {
      long before = counted(REFUSALS);
      List<ByteString> words = new ArrayList<>(Request.of("RESTORE", "k", "0", "REPLACE").words());
      words.add(3, payload);
      link.send(List.of(new Request(words)), replies -> {});

      assertThat(redis.ask(link, "GET k")).isEqualTo("old");
      assertThat(counted(REFUSALS)).isEqualTo(before + 1);
    }
  }

  private static ByteString listOf(int count, String value) {
    Element element = new Element(ByteString.EMPTY, RedisScene.bytes(value));
    return DumpFormat.encode(Kind.LIST, Collections.nCopies(count, element));
  }

  @Test
  void aRefusedCommandKeepsItsSourceAndItsDestination() {
    RedisScene small = new RedisScene(node -> node.limitRedisWork(new WorkLimit(1 << 20)));
    RedisLink user = small.connect(1);
    for (int i = 0; i < 40; i++) {
      String element = i + "x".repeat(40_000);
      small.ask(user, "RPUSH list #; SADD set #; ZADD zset 1 #; SET to old".replace("#", element));
    }
    String sizes = "LLEN list; SCARD set; ZCARD zset; GET to";
    for (String command :
        List.of(
            "RENAME list to",
            "COPY set to REPLACE",
            "SUNIONSTORE to set",
            "ZUNIONSTORE to 1 zset",
            "ZRANGESTORE to zset 0 -1",
            "LPOP list 40",
            "BLMPOP 0 1 list LEFT COUNT 40",
            "SPOP set 40",
            "ZPOPMIN zset 40",
            "EVAL `redis.call('getdel', 'to') redis.pcall('lpop', 'list', 40)` 0")) {
      assertThat(small.ask(user, command + "; " + sizes))
          .as(command)
          .matches("ERR .*; 40; 40; 40; old");
    }
  }

  @Test
  void aDrainWhoseReadIsRefusedDeletesNothing() {
    redis.ask(link, repeat(60, "RPUSH events " + HALF));

    assertThat(redis.ask(link, "MULTI; LRANGE events 0 -1; DEL events; EXEC; LLEN events"))
        .matches("OK; QUEUED; QUEUED; ERR a command or transaction may read .*; 60");
  }

  @Test
  void aPipelineRemovesNothingThatItWasRefusedToRead() {
    String many = repeat(130, "k#").replace(";", "");
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      RedisLink user = redis.connect(node);
      for (String removal : List.of("DEL hash", "GET a; UNLINK b hash", "DEL hash " + many)) {
        redis.ask(user, "HSET hash f v; SET other v");

        assertThat(
                redis.ask(
                    user,
                    REFUSED_READ + "; " + removal + "; HSETNX hash g v; DEL other; HLEN hash"))
            .matches("ERR a pattern .* so nothing is removed; 1; 1; 2");
        assertThat(redis.ask(user, "DEL hash")).isEqualTo("1");
      }
    }
  }

  @Test
  void aPipelineDestroysItInNoOtherWayEither() {
    redis.ask(link, "HSET hash f v; SADD set m");
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      RedisLink user = redis.connect(node);
      for (String removal :
          List.of(
              "SET hash 0",
              "MSET a 1 hash 0",
              "HSET hash f 0",
              "HDEL hash f",
              "EXPIRE hash 0",
              "EXPIREAT hash 1",
              "SET hash 0; " + repeat(5_000, "EXISTS " + "k".repeat(1_000)) + "; DEL hash",
              "SUNIONSTORE hash set",
              "RENAME set hash; DEL set",
              "FLUSHDB",
              "MULTI; SET a 1; DEL hash; EXEC",
              DELETING_SCRIPT,
              repeat(5_000, "EXISTS " + "k".repeat(1_000)) + "; DEL hash")) {
        assertThat(redis.ask(user, REFUSED_READ + "; " + removal + "; HGET hash f; SCARD set"))
            .as("%.40s", removal)
            .endsWith("so nothing is removed; v; 1");
      }
    }
  }

  @Test
  void aClientThatWaitsForEachReplyMayRemoveTheKey() {
    redis.ask(link, "HSET hash f v");
    assertThat(redis.ask(link, REFUSED_READ)).startsWith("ERR a pattern");
    assertThat(redis.ask(link, "DEL hash")).isEqualTo("1");
  }

  @Test
  void afterAPauseOfThePipelineOnlyARepetitionRemovesTheKey() {
    for (String read : List.of(REFUSED_READ, "COPY hash to DB 1")) {
      for (String removal :
          List.of("DEL hash", "HGET hash g; DEL hash", "MULTI; DEL hash; EXEC", DELETING_SCRIPT)) {
        RedisLink user = redis.connect(1);
        assertThat(redis.ask(user, "HSET hash f v; " + read + "; EXPIRE hash 600")).endsWith("; 1");
        redis.scene.pass(50_000 * MILLI);
        assertThat(redis.ask(user, removal + "; HGET hash f")).endsWith("repeat this command; v");
        assertThat(redis.ask(user, removal + "; HGET hash f")).endsWith("; nil");
      }
    }
  }

  @Test
  void aTransactionThatArrivesInPiecesMeetsTheGuard() {
    List.of("HSET hash f v; " + REFUSED_READ, "MULTI", "DEL hash")
        .forEach(piece -> redis.ask(link, piece));

    assertThat(redis.ask(link, "EXEC; HLEN hash")).endsWith("repeat this command; 1");
  }

  @Test
  void theRepetitionRunsAlthoughTheReadIsRefusedAgain() {
    String pipeline = "HSET hash f v; " + REFUSED_READ;

    assertThat(redis.ask(link, pipeline)).startsWith("1; ");
    assertThat(redis.ask(link, pipeline)).contains("repeat this command");
    assertThat(redis.ask(link, pipeline)).startsWith("0; ");
  }

  @Test
  void aNewReadOrAMinuteEndsTheGuard() {
    redis.ask(link, "HSET hash f v; " + REFUSED_READ);
    assertThat(redis.ask(link, "HGETALL hash; DEL hash")).isEqualTo("[f v]; 1");
    redis.ask(link, "HSET hash f v; " + REFUSED_READ);
    redis.scene.pass(61_000 * MILLI);
    assertThat(redis.ask(link, "DEL hash")).isEqualTo("1");
  }

  @Test
  void aNewReadEndsTheGuardOfSeveralCalls() {
    redis.ask(link, "SET k v; COPY k a DB 1; COPY k b DB 1");

    assertThat(redis.ask(link, "COPY k c; DEL k")).isEqualTo("1; 1");
  }

  @Test
  void aRefusedTransactionMayBeRepeatedInSmallerParts() {
    assertThat(redis.ask(link, "MULTI; GET a; " + repeat(16_385, "SET key# v") + "; EXEC"))
        .contains("EXECABORT");
    assertThat(redis.ask(link, "MULTI; SET a 1; SET key1 v; EXEC")).endsWith("[OK OK]");
  }

  @Test
  void aCallThatIsTooLargeStopsOtherScriptsButNotItsOwn() {
    String store = "EVAL `redis.call('hset', KEYS[1], 'f', ARGV[1]) return 'stored'` 1 hash ";
    String refused = store + HALF + HALF;
    redis.ask(link, "HSET hash f v");
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      for (String form : List.of("#", "MULTI; #; EXEC")) {
        String pipeline =
            Stream.of(refused, store + "v", DELETING_SCRIPT)
                .map(script -> form.replace("#", script))
                .collect(joining("; "));
        assertThat(redis.ask(redis.connect(node), pipeline + "; HLEN hash"))
            .contains("stored")
            .endsWith("so nothing is removed; 1");
      }
    }
  }

  @Test
  void aScriptThatHasReadTooMuchStopsItsOwnCallsToo() {
    String any = "EVAL `return redis.call(unpack(ARGV))` 1 events ";
    redis.ask(link, repeat(60, "RPUSH events " + HALF));

    assertThat(redis.ask(link, any + "LRANGE events 0 -1; " + any + "DEL events; LLEN events"))
        .endsWith("so nothing is removed; 60");
  }

  @Test
  void soDoesAScriptThatHasMetAnotherLimit() {
    String any = "EVAL `return redis.call(unpack(ARGV))` 1 hash ";
    String scan = any + "HSCAN hash 0 MATCH " + "?".repeat(300);
    redis.ask(link, "HSET hash f v");

    assertThat(redis.ask(link, scan + "; " + any + "DEL hash; HLEN hash"))
        .endsWith("so nothing is removed; 1");
  }

  @Test
  void soDoesAScriptThatHasMetAnOutage() {
    String any = "EVAL `return redis.call(unpack(ARGV))` 1 hash ";
    redis.ask(link, "HSET hash f v");
    redis.scene.nodes(2, 4).forEach(node -> node.crash(false));

    // A command on all keys keeps the two calls from failing as one batch.
    assertThat(redis.ask(link, any + "HGETALL hash; DBSIZE; " + any + "DEL hash"))
        .startsWith("CLUSTERDOWN")
        .endsWith("so nothing is removed");
  }

  @Test
  void theGuardCoversKeysThatAScriptDoesNotDeclare() {
    String any = "EVAL `return redis.call(unpack(ARGV))` ";
    List<String> forms =
        List.of("#", any + "0 #", any + "1 other #", "MULTI; " + any + "0 #; EXEC");
    redis.ask(link, repeat(60, "RPUSH events " + HALF));

    for (String read : forms) {
      for (String removal : forms) {
        String pipeline =
            read.replace("#", "LRANGE events 0 -1") + "; " + removal.replace("#", "DEL events");
        RedisLink fresh = redis.connect(1);
        assertThat(redis.ask(fresh, pipeline + "; LLEN events"))
            .as(pipeline)
            .endsWith("so nothing is removed; 60");
        assertThat(redis.ask(fresh, any + "0 SET other v")).isEqualTo("OK");
      }
    }
  }

  @Test
  void aScriptWhoseArchiveIsTooLargeKeepsItsUndeclaredSource() {
    String archive =
        "EVAL `redis.call('rpush','archive',table.concat(redis.call('lrange','q',0,-1)))` 0";
    redis.ask(link, repeat(2, "RPUSH q " + HALF));

    assertThat(redis.ask(link, archive + "; DEL q; LLEN q")).endsWith("so nothing is removed; 2");
  }

  @Test
  void theGuardCoversAnyNumberOfKeys() {
    String reads = repeat(17_000, "COPY k# to DB 1");
    String filler = repeat(5_000, "EXISTS " + "k".repeat(1_000));
    String removals = "DEL k0; DEL k16999; MGET k0 k16999";
    redis.ask(link, "MSET k0 v k16999 v");
    for (String refused : List.of(reads, "MULTI; " + reads + "; EXEC")) {
      String replies = redis.ask(redis.connect(1), refused + "; " + filler + "; " + removals);
      assertThat(replies.substring(replies.lastIndexOf(';'))).isEqualTo("; [v v]");
    }
    redis.ask(link, reads);
    assertThat(redis.ask(link, removals)).endsWith("[v v]");
  }

  @Test
  void aPipelineRemovesNothingThatItWasRefusedToCopy() {
    RedisScene small = new RedisScene(node -> node.limitRedisWork(new WorkLimit(1 << 20)));
    small.ask(small.connect(1), repeat(40, "SADD set #" + "x".repeat(40_000)));
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      RedisLink user = small.connect(node);
      for (String copy :
          List.of(
              "SUNIONSTORE to set",
              "COPY set to",
              "COPY set set2 DB 1",
              "EVAL `return redis.call('smembers', KEYS[1])` 1 set")) {
        assertThat(small.ask(user, copy + "; DEL set; SCARD set"))
            .as(copy)
            .matches("ERR .* so nothing is removed; 40");
      }
    }
  }

  @Test
  void aPipelineRemovesNothingThatARefusedExecWouldHaveRead() {
    redis.ask(link, "HSET hash f v");
    for (int node : List.of(1, RedisScene.UNORDERED)) {
      RedisLink user = redis.connect(node);
      for (String queued :
          List.of(
              REFUSED_READ,
              "HGETALL hash; GET " + "k".repeat(10_000),
              "GET " + "k".repeat(10_000) + "; HGETALL hash")) {
        assertThat(redis.ask(user, "MULTI; " + queued + "; EXEC; DEL hash; DEL none; HLEN hash"))
            .endsWith("so nothing is removed; 0; 1");
      }
    }
  }

  @Test
  void aCommandThatThePortLacksGuardsItsKeysToo() {
    for (String read :
        List.of(
            "SORT list BY other",
            "MIGRATE host 1 list 0 10 COPY",
            "FCALL drain 1 list other",
            "XREADGROUP GROUP other c COUNT 1 STREAMS list >",
            "MULTI; SORT list; EXEC",
            "MULTI; LRANGE list 0 -1; DBSIZE; EXEC",
            "MULTI; LRANGE list 0 -1; PUBSUB NUMPAT; EXEC",
            "MULTI; LRANGE list 0 -1; LASTSAVE; EXEC")) {
      String filled = "SELECT 1; DEL list; RPUSH list 1; ";

      assertThat(redis.ask(redis.connect(1), filled + read + "; DEL list; DEL other; LLEN list"))
          .as(read)
          .endsWith("so nothing is removed; 0; 1");
    }
  }

  @Test
  void aReadThatIsTooLargeToKeepGuardsAllKeys() {
    String words = (" " + HALF).repeat(36);
    redis.ask(link, "HSET hash f v");

    assertThat(redis.ask(link, "HMGET hash" + words + "; DEL hash; HLEN hash"))
        .endsWith("so nothing is removed; 1");
    assertThat(redis.ask(link, "RPUSH list" + words + "; DEL hash")).endsWith("; 1");
  }

  @Test
  void aProbeForAFeatureHoldsNoScriptBack() {
    assertThat(
            redis.ask(link, "MODULE LIST; PFCOUNT h; SORTED hash; SORT; FCALL; " + DELETING_SCRIPT))
        .endsWith("; 0");
  }

  @Test
  void anExecThatRedisWouldAbortTooHoldsNoRemovalBack() {
    redis.ask(link, "SET a 1; GET " + "k".repeat(10_000));

    assertThat(redis.ask(link, "MULTI; GET a; GET; EXEC; DEL a")).endsWith("previous errors.; 1");
  }

  @Test
  void aRefusedCommandUndoesTheOnesBeforeIt() {
    String replace = "DEL profile; HSET profile name new photo " + "p".repeat(1_000_000);
    redis.ask(link, "HSET profile name old");

    assertThat(redis.ask(link, "MULTI; " + replace + "; EXEC; HGET profile name"))
        .matches("OK; QUEUED; QUEUED; ERR an element of a collection .*; old");
  }

  @Test
  void aScriptThatIsTooLongDiscardsItsTransaction() {
    String script = "EVAL " + "-".repeat(65_537) + " 0";

    assertThat(redis.ask(link, "SET a 1; MULTI; " + script + "; DEL a; EXEC; GET a"))
        .matches("OK; OK; ERR a script has at most .*; QUEUED; EXECABORT .*; 1");
  }

  @Test
  void aRefusedTransactionPublishesNothing() {
    RedisLink subscriber = redis.connect(2);
    redis.ask(subscriber, "SUBSCRIBE news");

    redis.ask(link, "MULTI; PUBLISH news torn; SETRANGE a 10485760 x; EXEC");

    assertThat(redis.ask(subscriber, "PING")).isEqualTo("[pong ]");
  }

  @Test
  void anErrorOfRedisLetsTheOtherCommandsCommit() {
    String failing = "INCR a; EVAL `redis.call('set', 'b', 1) error()` 0; EVAL ( 0; EVALSHA f00 0";

    assertThat(redis.ask(link, "MULTI; SET a x; " + failing + "; SET c 2; EXEC; MGET a b c"))
        .endsWith(" OK]; [x 1 2]");
  }

  @Test
  void aLastingCauseIsLoggedOnceAMinute() {
    String tooMany =
        "MSET" + IntStream.range(0, 16_385).mapToObj(i -> " k" + i + " v").collect(joining());

    redis.ask(link, tooMany + "; " + tooMany);
    assertThat(counted("redis warnings")).isEqualTo(1);
    redis.ask(link, ENDLESS);
    assertThat(counted("redis warnings")).isEqualTo(2);
    redis.scene.pass(60_000 * MILLI);
    redis.ask(link, tooMany);

    assertThat(counted("redis warnings")).isEqualTo(3);
    assertThat(counted(REFUSALS)).isEqualTo(4);
  }

  @Test
  void theErrorsOfRedisAreNoRefusals() {
    redis.ask(link, "SET a x; INCR a; LPUSH a y; GET; EVALSHA f00 0; MULTI; INCR a; EXEC");
    redis.ask(link, "EVAL `return redis.error_reply('ERR a script has at most')` 0");

    assertThat(counted(REFUSALS) + counted("redis warnings")).isZero();
  }

  /** Laravel's {@code Queue::bulk} sends this, and does not look at the replies. */
  @Test
  void aTransactionPushesThousandsOfJobs() {
    String push =
        "EVAL `redis.call('rpush', KEYS[1], ARGV[1]) redis.call('rpush', KEYS[2], 1)` 2 jobs notify #"
            + "x".repeat(700);

    redis.ask(link, "MULTI; " + repeat(6_000, push) + "; EXEC");

    assertThat(redis.ask(redis.connect(2), "LLEN jobs; LLEN notify; LINDEX jobs -1"))
        .startsWith("6000; 6000; 5999x");
  }

  private long counted(String name) {
    return redis.simulation.meter().counted(name);
  }

  /** In the command, # stands for its number. */
  private static String repeat(int count, String command) {
    return IntStream.range(0, count)
        .mapToObj(number -> command.replace("#", Integer.toString(number)))
        .collect(joining("; "));
  }
}
