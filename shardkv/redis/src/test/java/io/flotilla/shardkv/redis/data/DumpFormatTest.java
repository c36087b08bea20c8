package io.flotilla.shardkv.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.resp.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Damaged payloads. {@code RedisComparisonTest} exchanges sound ones with Redis. */
class DumpFormatTest {
  /** A literal, an integer and a compressed string, each with its type. */
  private static final List<String> SOUND =
      List.of("0003616263", "00c13930", "00c30614016162e00901");

  @Test
  void aChangedByteFailsTheChecksum() {
    byte[] payload = DumpFormat.encode(ByteString.copyFromUtf8("value")).toByteArray();
    payload[7]++;

    assertThat(outcomeOf(payload)).contains("checksum are wrong");
  }

  @Test
  void randomDamageUnderARightChecksumGivesAValueOrAnError() {
    SplittableRandom random = new SplittableRandom(1);
    Set<String> outcomes = new TreeSet<>();
    for (int i = 0; i < 50_000; i++) {
      byte[] body = HexFormat.of().parseHex(SOUND.get(i % SOUND.size()));
      body = Arrays.copyOf(body, body.length + random.nextInt(-2, 3));
      for (int changes = random.nextInt(3); changes > 0; changes--) {
        body[random.nextInt(body.length)] = (byte) random.nextInt();
      }
      ByteBuffer payload = ByteBuffer.allocate(body.length + 10).order(ByteOrder.LITTLE_ENDIAN);
      payload
          .put(body)
          .putShort((short) 10)
          .putLong(DumpFormat.crc(payload.array(), body.length + 2));
      outcomes.add(outcomeOf(payload.array()));
    }

    assertThat(outcomes)
        .contains("abc", "12345", "ab".repeat(10), "ERR Bad data format")
        .anyMatch(outcome -> outcome.contains("maximum allowed size"));
  }

  private static String outcomeOf(byte[] payload) {
    try {
      return DumpFormat.decode(ByteString.copyFrom(payload), bytes -> {}).toStringUtf8();
    } catch (CommandError error) {
      return ((Reply.Failure) error.reply()).line();
    }
  }
}
