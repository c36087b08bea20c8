package io.flotilla.shardkv.redis.types;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.commit.MemoryPort;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands over tiny pages. {@code RedisComparisonTest} tries many more against Redis. */
class TypesTest {
  private final MemoryPort port = new MemoryPort(64);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET k a 1 b 2; HSET k a 3 c 4                             | :1
          HSET k a 1; HINCRBYFLOAT k a 0.5; HGETALL k                | %1 $1 a $3 1.5
          HSET k a x; HINCRBY k a 1                                  | -ERR hash value is not an integer
          HSET k a 1; HRANDFIELD k -2 WITHVALUES                     | *2 *2 $1 a $1 1 *2 $1 a $1 1
          HSET k a 1; HDEL k a; EXISTS k                             | :0
          SADD k a b; SADD l b c; SINTER k l                         | ~1 $1 b
          SADD k a b; SADD l b; SDIFFSTORE k k l; SMEMBERS k         | ~1 $1 a
          SET l 1 EX 9; SADD k a; SUNIONSTORE l k; TTL l             | :-1
          RPUSH k a b c; LMOVE k k LEFT RIGHT; LRANGE k 0 -1         | *3 $1 b $1 c $1 a
          RPUSH k a b a c a; LREM k -2 a; LRANGE k 0 -1              | *3 $1 a $1 b $1 c
          RPUSH k a b a; LPOS k a RANK -1 COUNT 0                    | *2 :2 :0
          RPUSH k a; SET l 1; LMOVE k l LEFT LEFT; LLEN k            | :1
          RPUSH l a b; LMPOP 2 k l RIGHT COUNT 9                     | *2 $1 l *2 $1 b $1 a
          ZADD k 0.1 a -inf b; ZRANGE k 0 -1 WITHSCORES              | *2 *2 $1 b ,-inf *2 $1 a ,0.10000000000000001
          ZADD k inf a; ZINCRBY k -inf a                             | -ERR resulting score is not a number (NaN)
          ZADD k 1 a 2 b 3 c; ZRANGE k +inf (1 BYSCORE REV LIMIT 1 9 | *1 $1 b
          ZADD k 1 a 2 b 3 c; ZRANGEBYLEX k (a [c                    | *2 $1 b $1 c
          ZADD k 2 a; SADD l a; ZUNION 2 k l WEIGHTS 3 1 WITHSCORES  | *1 *2 $1 a ,7
          ZADD k 1 a; OBJECT ENCODING k                              | $8 skiplist
          XADD k 5-* a 1; XADD k 5-* b 2; XREVRANGE k + - COUNT 1    | *1 *2 $3 5-1 *2 $1 b $1 2
          XADD k 5 a 1; XADD k 6 b 2; XREAD STREAMS l k 0 5          | %1 $1 k *1 *2 $3 6-0 *2 $1 b $1 2
          XADD k MAXLEN 0 5 a 1; TYPE k                              | +stream
          XADD k 5 a 1; XDEL k 5; RENAME k l; XADD l 5-* a 1         | $3 5-1
          XADD k 5 a 1; EXPIRE k 9; XTRIM k MINID 6; TTL k           | :9
          XADD k 5 a 1; MEMORY USAGE k                               | :23
          XTRIM k MAXLEN 0; XDEL k 1; EXISTS k                       | :0
          """)
  void lastReplyIsThatOfRedis(String commands, String expected) {
    Reply last = Reply.NIL;
    for (String command : commands.split("; ")) {
      last = port.call(command.split(" "));
    }
    assertThat(ReplyWriter.encode(last, 3).toStringUtf8().replace("\r\n", " ").strip())
        .isEqualTo(expected);
  }

  @Test
  void keysAndScoresKeepTheirStoredForm() {
    assertThat(hex(Names.key(ByteString.copyFromUtf8("123456789"))))
        .isEqualTo("e3069283313233343536373839");
    assertThat(Stream.of(-1.0, -0.0, 0.0, 1.0).map(score -> hex(Scores.encode(score))))
        .containsExactly(
            "400fffffffffffff", "8000000000000000", "8000000000000000", "bff0000000000000");
  }

  @ParameterizedTest
  @CsvSource({"HSET, HDEL, HSCAN", "SADD, SREM, SSCAN", "ZADD, ZREM, ZSCAN"})
  @Tag("slow")
  void aScanReturnsAllThatStaysWhileOthersComeAndGo(String add, String remove, String scan) {
    List<String> staying = names("stays", 300);
    List<String> leaving = names("leaves", 300);
    Stream.concat(staying.stream(), leaving.stream()).forEach(name -> add(add, name));
    List<String> found = new ArrayList<>();
    String cursor = "0";
    int calls = 0;
    do {
      List<Reply> reply = items(port.call(scan, "k", cursor, "MATCH", "stays*", "COUNT", "7"));
      cursor = text(reply.get(0));
      found.addAll(texts(reply.get(1)));
      port.call(remove, "k", leaving.get(2 * calls), leaving.get(2 * calls + 1));
      add(add, "comes" + calls++);
    } while (!cursor.equals("0"));
    found.removeIf("1"::equals);
    assertThat(found).containsExactlyInAnyOrderElementsOf(staying);
    assertThat(calls).isGreaterThan(50);
  }

  @Test
  @Tag("slow")
  void aScanDoesNotStopBetweenNamesWithOneChecksum() {
    Map<Long, String> byPlace = new TreeMap<>();
    RandomGenerator random = new SplittableRandom(1);
    String name;
    String twin;
    do {
      name = "twin" + random.nextLong();
      twin = byPlace.put(Names.place(Names.key(ByteString.copyFromUtf8(name))), name);
    } while (twin == null);
    names("other", 200).forEach(other -> add("SADD", other));
    port.call("SADD", "k", name, twin);
    String cursor = Long.toString(Names.place(Names.key(ByteString.copyFromUtf8(name))));
    assertThat(texts(items(port.call("SSCAN", "k", cursor, "COUNT", "1")).get(1)))
        .containsExactlyInAnyOrder(name, twin);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "-5"})
  @Tag("slow")
  void everyMemberIsDrawnAboutEquallyOften(String count) {
    names("m", 20).forEach(name -> add("SADD", name));
    Map<String, Integer> draws = new TreeMap<>();
    int withRepeats = 0;
    for (int i = 0; i < 1_000; i++) {
      List<String> drawn = texts(port.call("SRANDMEMBER", "k", count));
      drawn.forEach(name -> draws.merge(name, 1, Integer::sum));
      withRepeats += drawn.stream().distinct().count() < 5 ? 1 : 0;
    }
    assertThat(draws.values()).hasSize(20).allMatch(times -> times > 190 && times < 310);
    assertThat(withRepeats > 0).isEqualTo(count.startsWith("-"));
  }

  @Test
  void randomPopsTakeEachMemberOnceAndLeaveNoPage() {
    List<String> members = names("m", 200);
    members.forEach(name -> add("SADD", name));
    List<String> popped = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      popped.addAll(texts(port.call("SPOP", "k", "3")));
      popped.add(text(port.call("SPOP", "k")));
    }
    assertThat(popped).containsExactlyInAnyOrderElementsOf(members);
    assertThat(port.pageCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1000000000", "-9223372036854775807"})
  void aHugeSampleIsRefusedBeforeItIsDrawn(String count) {
    port.call("SADD", "k", "a");
    assertThat(port.call("SRANDMEMBER", "k", count).toString()).contains("too much");
  }

  @ParameterizedTest
  @CsvSource({
    "SUNION KEYS, 20",
    "SINTER KEYS, 20",
    "SINTERCARD 30 KEYS LIMIT 5, 5",
    "ZUNIONSTORE k 30 KEYS, 20",
    "ZINTERSTORE k 30 KEYS, 20",
    "ZDIFF 30 KEYS, 0"
  })
  void aCombinationReadsThePagesOfAllItsSourcesTogether(String command, int size) {
    List<String> keys = names("source", 30);
    keys.forEach(key -> call("SADD " + key + " " + String.join(" ", names("m", 20))));

    Reply reply = call(command.replace("KEYS", String.join(" ", keys)));

    assertThat(port.runs()).isLessThan(10);
    assertThat(reply instanceof Reply.Aggregate ? Reply.of(items(reply).size()) : reply)
        .isEqualTo(Reply.of(size));
  }

  @Test
  void xreadReadsThePagesOfAllItsStreamsTogether() {
    List<String> keys = names("stream", 30);
    keys.forEach(key -> names("", 8).forEach(value -> call("XADD " + key + " * f " + value)));

    Reply reply = call("XREAD STREAMS " + String.join(" ", keys) + " 0".repeat(30));

    assertThat(port.runs()).isLessThan(10);
    assertThat(items(reply)).hasSize(2 * 30);
  }

  private Reply call(String command) {
    return port.call(command.split(" "));
  }

  private void add(String command, String name) {
    switch (command) {
      case "HSET" -> port.call(command, "k", name, "1");
      case "ZADD" -> port.call(command, "k", "1", name);
      default -> port.call(command, "k", name);
    }
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  private static List<Reply> items(Reply reply) {
    return ((Reply.Aggregate) reply).items();
  }

  private static List<String> texts(Reply reply) {
    return items(reply).stream().map(TypesTest::text).toList();
  }

  private static String text(Reply reply) {
    return ((Reply.Bulk) reply).bytes().toStringUtf8();
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
