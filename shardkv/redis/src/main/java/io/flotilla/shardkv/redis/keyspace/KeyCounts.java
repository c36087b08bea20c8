package io.flotilla.shardkv.redis.keyspace;

import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.v1.KeyValue;
import java.util.OptionalLong;

/** Counts the keys of each database for INFO. Database 0 includes the others. Pure. */
final class KeyCounts {
  private static final String TITLE = "# Keyspace\r\n";

  private final long nowMillis;
  private final long[] keys = new long[Databases.COUNT];
  private final long[] expiring = new long[Databases.COUNT];
  private final double[] leftMillis = new double[Databases.COUNT];

  KeyCounts(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  /** The section without a scan, which has at most the number of all keys. */
  static Reply unknown(OptionalLong keys) {
    StringBuilder text = new StringBuilder(TITLE);
    for (int database = 0; database < Databases.COUNT; database++) {
      text.append("db" + database + ":keys=");
      text.append(database == 0 && keys.isPresent() ? Long.toString(keys.getAsLong()) : "nan");
      text.append(",expires=nan,avg_ttl=nan\r\n");
    }
    return new Reply.Verbatim(text.toString());
  }

  void add(KeyValue row) {
    for (int database = 0; database < Databases.COUNT; database++) {
      if (row.getKey().startsWith(Databases.prefix(database))) {
        keys[database]++;
        expiring[database] += row.getExpiresAtMs() == 0 ? 0 : 1;
        leftMillis[database] += (double) Math.max(0, row.getExpiresAtMs() - nowMillis);
      }
    }
  }

  Reply reply() {
    StringBuilder text = new StringBuilder(TITLE);
    for (int database = 0; database < Databases.COUNT; database++) {
      if (keys[database] > 0) {
        long average = (long) (leftMillis[database] / Math.max(1, expiring[database]));
        text.append("db" + database + ":keys=" + keys[database]);
        text.append(",expires=" + expiring[database] + ",avg_ttl=" + average + "\r\n");
      }
    }
    return new Reply.Verbatim(text.toString());
  }
}
