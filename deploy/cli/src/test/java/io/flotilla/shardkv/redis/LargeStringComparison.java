package io.flotilla.shardkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.redis.CollectionComparison.Server;
import io.flotilla.shardkv.redis.resp.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Sends two servers random commands on strings around the size at which tiny pages take them. */
record LargeStringComparison(RandomGenerator random) {
  private static final int BYTES_MAX = 40_000;

  /** A word in lower case is replaced by a random one of its kind. */
  private static final List<String> COMMANDS =
      List.of(
          """
          SET key value|SET key value NX|SET key value XX GET|SET key value KEEPTTL|SET key 7|\
          SET key value EXAT 9999999999|SETNX key value|GETSET key value|MSET key value key value|\
          MSETNX key value key value|GET key|GETDEL key|GETEX key PERSIST|MGET key key key|\
          STRLEN key|GETRANGE key place place|APPEND key value|APPEND key x|SETRANGE key place x|\
          SETRANGE key place value|SETBIT key place 1|BITCOUNT key|BITOP XOR key key key|\
          BITFIELD key INCRBY u8 place 1|INCR key|INCRBYFLOAT key 1|RENAME key key|\
          COPY key key REPLACE|EXPIREAT key 9999999998|EXPIREAT key 9999999997 LT|EXPIRETIME key|\
          PERSIST key|TYPE key|DEL key|RPUSH key x|SUNION key|ZUNION 1 key\
          """
              .split("\\|"));

  void run(Server theirs, Server ours, int pipelines) throws IOException {
    for (int round = 0; round < pipelines; round++) {
      List<Request> sent =
          new ArrayList<>(Stream.generate(this::next).limit(random.nextInt(1, 5)).toList());
      if (random.nextInt(4) == 0) {
        sent.add(0, Request.of("MULTI"));
        sent.add(Request.of("EXEC"));
      }
      assertThat(ours.ask(sent)).as("%s", sent).isEqualTo(theirs.ask(sent));
    }
  }

  private Request next() {
    String script = random.nextInt(5) == 0 ? "EVAL return(redis.pcall(unpack(ARGV))) 0 " : "";
    String command = script + COMMANDS.get(random.nextInt(COMMANDS.size()));
    return Request.of(Stream.of(command.split(" ")).map(this::word).toArray(String[]::new));
  }

  private String word(String kind) {
    return switch (kind) {
      case "key" -> "k" + random.nextInt(3);
      case "place" -> Integer.toString(random.nextInt(BYTES_MAX));
      case "value" ->
          ("v" + random.nextInt(100_000, 999_999)).repeat(random.nextInt(BYTES_MAX / 7));
      default -> kind;
    };
  }
}
