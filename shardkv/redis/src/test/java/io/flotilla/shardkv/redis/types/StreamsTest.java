package io.flotilla.shardkv.redis.types;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.commands.CommandTable;
import io.flotilla.shardkv.redis.commit.MemoryPort;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The costs and limits of streams. {@code RedisComparisonTest} compares their replies. */
class StreamsTest {
  private final MemoryPort port = new MemoryPort(PagedMap.PAGE_BYTES);

  @Test
  void anIdComesFromTheNodesClockWithoutAnotherRun() {
    assertThat(port.call("XADD", "k", "*", "a", "1")).isEqualTo(Reply.of(MemoryPort.NOW + "-0"));
    assertThat(port.runs).isOne();
  }

  @Test
  void idsGrowAlthoughTheClockIsBehindAndTheirEntriesAreGone() {
    port.call("XADD", "k", "MAXLEN", "0", "2000000-18446744073709551614", "a", "1");

    assertThat(Stream.generate(() -> port.call("XADD", "k", "MAXLEN", "0", "*", "a", "1")).limit(2))
        .containsExactly(Reply.of("2000000-18446744073709551615"), Reply.of("2000001-0"));
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 512, PagedMap.PAGE_BYTES})
  void aCappedStreamKeepsItsNewestEntriesAndAtMostALeafMore(int pageBytes) {
    MemoryPort capped = new MemoryPort(pageBytes);
    for (int i = 1; i <= 600; i++) {
      capped.call("XADD", "k", "MAXLEN", "~", "300", "" + i, "event", "completed");
      assertThat(length(capped)).isBetween(Math.min(i, 300L), 300L + pageBytes / 34);
    }

    assertThat(((Reply.Array) capped.call("XRANGE", "k", "301", "+")).items()).hasSize(300);
    assertThat(capped.pageCount()).isEqualTo(capped.stored.size() - 1);
    capped.call("XTRIM", "k", "MAXLEN", "~", "0");
    assertThat(capped.pageCount()).isZero();
  }

  @Test
  void approximateTrimmingReadsNoLeafAndALimitBelowALeafStillTrims() {
    for (int i = 1; i <= 2_000; i++) {
      port.call("XADD", "k", "" + i, "event", "completed");
    }

    // A leaf has 120 of these entries, but the first two share those of the split head.
    assertThat(port.call("XTRIM", "k", "MAXLEN", "~", "1000")).isEqualTo(Reply.of(900));
    assertThat(port.pagesRead).isZero();
    assertThat(port.call("XTRIM", "k", "MINID", "~", "1500", "LIMIT", "7")).isEqualTo(Reply.of(7));
    assertThat(port.call("XREAD", "STREAMS", "k", "2000")).isEqualTo(Reply.NIL_ARRAY);
    assertThat(port.pagesRead).isZero();
  }

  @Test
  void emptyFieldsCountTowardsTheLimitOfAReply() {
    List<String> words = new ArrayList<>(List.of("XADD", "k", "*"));
    words.addAll(Collections.nCopies(400_000, ""));
    for (int i = 0; i < 3; i++) {
      assertThat(port.call(words.toArray(String[]::new))).isInstanceOf(Reply.Bulk.class);
    }

    assertThat(port.call("XRANGE", "k", "-", "+", "COUNT", "1")).isInstanceOf(Reply.Array.class);
    assertThat(port.call("XRANGE", "k", "-", "+").toString()).contains("too much");
  }

  @Test
  void anyBytesAsAnEntryGiveFieldsOrTheErrorForDamage() {
    SplittableRandom random = new SplittableRandom(Long.getLong("flotilla.firstSeed", 1));
    Set<Class<?>> outcomes = new LinkedHashSet<>();
    for (int i = 0; i < Integer.getInteger("flotilla.payloads", 5_000); i++) {
      byte[] value = new byte[random.nextInt(9)];
      for (int at = 0; at < value.length; at++) {
        value[at] = (byte) random.nextInt(random.nextInt(3) == 0 ? 256 : 3);
      }
      ByteString key = ByteString.copyFromUtf8("k");
      port.run(
          rows -> {
            rows.create(key, Kind.STREAM).map().put(EntryId.MIN.key(), ByteString.copyFrom(value));
            return Reply.OK;
          },
          "k");
      Reply reply = port.call("XRANGE", "k", "-", "+");
      outcomes.add(reply.getClass());
      if (reply instanceof Reply.Failure failure) {
        assertThat(failure.line()).contains("damaged").endsWith("DEL");
      }
    }

    assertThat(outcomes).containsExactlyInAnyOrder(Reply.Array.class, Reply.Failure.class);
  }

  @Test
  void onlyTheKeysOfXreadGetThePrefixOfADatabase() {
    Command xread = CommandTable.ruleOf("xread").orElseThrow().command();
    Request request = Request.of("XREAD", "COUNT", "1", "STREAMS", "streams", "k", "0", "0");
    Request placed = Databases.place(xread, request, 1);
    port.call("XADD", "redis-db1/k", "1", "a", "1");

    assertThat(xread.keys(placed).stream().map(ByteString::toStringUtf8))
        .containsExactly("redis-db1/streams", "redis-db1/k");
    assertThat(((Reply.Keyed) port.call(placed)).items()).startsWith(Reply.of("k")).hasSize(2);
  }

  private static long length(MemoryPort of) {
    return ((Reply.Int) of.call("XLEN", "k")).value();
  }
}
