package io.flotilla.copies.mirror;

import io.flotilla.base.shard.LockKeys;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;

/** One list of lost writes. Without a place to save them, it stops the mirror instead. */
final class LostList {
  private final MirrorSetting setting;
  private final String advice;
  private long writes;

  /** The refusal begins with {@code advice}. */
  LostList(MirrorSetting setting, String advice) {
    this.setting = setting;
    this.advice = advice;
  }

  void add(JsonLine.Change write) {
    if (LockKeys.is(write.key())) {
      return;
    }
    LostWrites place =
        setting
            .lostWrites()
            .orElseThrow(
                () ->
                    new StandbyRefusal(
                        "%s run flotilla mirror with --lost-writes FILE, which saves and undoes them",
                        advice));
    if (writes++ == 0) {
      place.begin();
    }
    place.add(write);
  }

  /** Adds what the copy has for a key, unless the key has merely expired there. */
  void add(Differences.Difference found) {
    long deadline = found.original().map(KeyValue::getExpiresAtMs).orElse(0L);
    if (found.copy().isPresent()
        || deadline == 0
        || deadline > setting.seams().now().toEpochMilli()) {
      add(found.undone());
    }
  }

  void finish() {
    if (writes > 0) {
      setting.lostWrites().orElseThrow().finish(writes);
    }
  }
}
