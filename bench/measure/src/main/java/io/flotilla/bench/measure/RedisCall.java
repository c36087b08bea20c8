package io.flotilla.bench.measure;

import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.stream.IntStream;

/** The commands that {@link RedisPart} measures, with their keys. */
enum RedisCall {
  SET("SET", "value", RedisCall.KEYS),
  GET("GET", "value", RedisCall.KEYS),
  LIMITER("limiter", "limiter", RedisCall.KEYS),
  HSET("HSET", "hash", RedisCall.KEYS),
  JOB("job", "{jobs}", 1);

  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 100;
  private static final int FIELDS = 10;

  static final String SCRIPT =
      """
      local calls = redis.call('INCR', KEYS[1])
      if calls == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
      return {calls, redis.call('PTTL', KEYS[1])}
      """;

  private static final String SCRIPT_SHA1 = "707c6cf1e4c3829f0a94dbd1a5706bea96c4a5a3";
  private static final String WINDOW_MILLIS = "3600000";

  private static final String VALUE = "v".repeat(VALUE_BYTES);

  final String title;

  private final String keyName;
  private final int keyCount;

  RedisCall(String title, String keyName, int keyCount) {
    this.title = title;
    this.keyName = keyName;
    this.keyCount = keyCount;
  }

  List<String> keys() {
    return IntStream.range(0, keyCount).mapToObj(i -> "redis/" + keyName + i).toList();
  }

  /**
   * The commands of one call.
   *
   * @param drawn a random number, so that a write to a collection changes it
   */
  List<Request> requests(String key, int drawn) {
    String fresh = Integer.toString(drawn);
    return switch (this) {
      case SET -> List.of(Request.of("SET", key, VALUE));
      case GET -> List.of(Request.of("GET", key));
      case LIMITER -> List.of(Request.of("EVALSHA", SCRIPT_SHA1, "1", key, WINDOW_MILLIS));
      case HSET -> List.of(Request.of("HSET", key, "field" + drawn % FIELDS, fresh));
      case JOB ->
          List.of(
              Request.of("LPUSH", key, VALUE),
              Request.of("BLMOVE", key, key + "/taken", "RIGHT", "LEFT", "0"));
    };
  }
}
