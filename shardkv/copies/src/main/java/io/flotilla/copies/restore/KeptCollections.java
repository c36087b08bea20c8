package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.collections.BrokenCollections;
import io.flotilla.copies.collections.LiveCollections;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.GetResponse;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The saved collections that a restore of missing keys leaves out, although their live keys differ
 * or are broken. One that has lost elements still exists, so its user must learn that it is not
 * back. Any thread.
 */
final class KeptCollections {
  private static final int NAMES_MAX = 3;

  private final NavigableSet<ByteString> names = new ConcurrentSkipListSet<>(KeyOrder.UNSIGNED);
  private final AtomicLong count = new AtomicLong();
  private volatile boolean keepsPages;

  /** Notes a record that is not written. Another deadline alone is no difference. */
  void compare(JsonLine.Change saved, GetResponse live) {
    if (live.getCollection() && CollectionRows.idOf(live.getValue()) != 0) {
      keepsPages = true;
    }
    GetResponse timeless = live.toBuilder().setExpiresAtMs(saved.expiresAt()).build();
    if (saved.isCollection() && live.getFound() && !saved.isStateOf(timeless)) {
      count.incrementAndGet();
      names.add(saved.key());
      if (names.size() > NAMES_MAX) {
        names.pollLast();
      }
    }
  }

  /** The head of a collection that has lost pages looks just like the saved one. */
  private static void reportBroken(FlotillaClient client, CopySeams seams, ByteString prefix) {
    try {
      Set<ByteString> broken = new LiveCollections(client, seams).broken(prefix);
      BrokenCollections.name(broken, "the cluster", seams::warn);
      if (!broken.isEmpty()) {
        seams.warn(
            "--only-missing leaves alone "
                + BrokenCollections.count(broken)
                + "; "
                + BrokenCollections.REMEDY);
      }
    } catch (FlotillaException failure) {
      seams.warn(
          "the existing collections were not checked, so run 'flotilla ctl verify': "
              + Reasons.of(failure));
    }
  }

  void report(FlotillaClient client, CopySeams seams, ByteString prefix) {
    if (keepsPages) {
      reportBroken(client, seams, prefix);
    }
    if (count.get() > 0) {
      seams.warn(
          "--only-missing leaves alone "
              + Plural.of(
                  count.get(),
                  "existing collection that differs",
                  "existing collections that differ")
              + " from the backup, such as "
              + String.join(", ", names.stream().map(KeyText::quoted).toList())
              + "; to bring one back, restore with --prefix KEY --exact instead,"
              + " and add --into-prefix old:KEY for a copy to merge");
    }
  }
}
