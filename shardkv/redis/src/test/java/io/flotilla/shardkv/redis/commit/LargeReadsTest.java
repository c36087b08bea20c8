package io.flotilla.shardkv.redis.commit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.rows.WorkLimit;
import io.flotilla.shardkv.redis.types.Contents;
import io.flotilla.shardkv.redis.types.Scores;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads just below and above the numbers of elements that the manual names, over rows in memory.
 */
@Tag("slow")
class LargeReadsTest {
  private final MemoryPort port = new MemoryPort(PagedMap.PAGE_BYTES);

  @ParameterizedTest
  @CsvSource({
    "LIST, LRANGE k 0 -1, 250000",
    "SET, SMEMBERS k, 250000",
    "HASH, HGETALL k, 500000",
    "ZSET, ZRANGE k 0 -1 WITHSCORES, 500000"
  })
  void aCommandReads250000Elements(Kind kind, String read, int words) {
    fill(kind, 250_000);
    assertThat(call(read))
        .isInstanceOfSatisfying(
            Reply.Aggregate.class, reply -> assertThat(reply.items().size()).isEqualTo(words));
    assertThat(call("DUMP k")).isInstanceOf(Reply.Bulk.class);

    fill(kind, 265_000);
    assertRefused(read);
    assertRefused("DUMP k");
  }

  @Test
  void aUnionHas90000Elements() {
    fill(Kind.ZSET, 90_000);
    assertThat(call("ZUNIONSTORE to 2 k none")).isEqualTo(Reply.of(90_000));

    fill(Kind.ZSET, 110_000);
    assertRefused("ZUNIONSTORE to 2 k none");
  }

  private void assertRefused(String command) {
    assertThat(Reply.isRefusal(call(command))).as(command).isTrue();
  }

  private void fill(Kind kind, int count) {
    List<Element> elements = IntStream.range(0, count).mapToObj(i -> element(kind, i)).toList();
    port.stored.clear();
    port.limit = new WorkLimit(1L << 30);
    port.run(
        rows -> {
          Contents.write(rows.create(ByteString.copyFromUtf8("k"), kind), kind, elements);
          return Reply.OK;
        },
        "k");
    port.limit = WorkLimit.USUAL;
  }

  private static Element element(Kind kind, int number) {
    ByteString name = ByteString.copyFromUtf8("a-name-of-ordinary-length:" + number);
    return switch (kind) {
      case LIST -> new Element(ByteString.EMPTY, name);
      case SET -> new Element(name, ByteString.EMPTY);
      case ZSET -> new Element(name, Scores.encode(number + 1 / 3.0));
      default -> new Element(name, name);
    };
  }

  private Reply call(String command) {
    return port.call(command.split(" ", -1));
  }
}
