package io.flotilla.deploy.data;

import static io.flotilla.base.shard.KeyLimits.KEY_BYTES_MAX;
import static io.flotilla.base.shard.KeyLimits.VALUE_BYTES_MAX;

import com.google.protobuf.ByteString;

/** One key with its value, as a file has it. */
public record ImportRecord(ByteString key, ByteString value) {

  /** Refuses what every server would refuse, before any of it is sent. */
  void check() throws BadRecord {
    if (key.isEmpty()) {
      throw new BadRecord("the key is empty");
    }
    if (key.size() > KEY_BYTES_MAX) {
      throw new BadRecord("the key has " + key.size() + " bytes, at most 4 KiB are allowed");
    }
    if (value.size() > VALUE_BYTES_MAX) {
      throw new BadRecord("the value has " + value.size() + " bytes, at most 1 MiB are allowed");
    }
  }
}
