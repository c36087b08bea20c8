package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.KeyRange;
import java.util.List;

/**
 * The keys whose previous values a node keeps in its history. This is no replicated state: it
 * changes what a replica reads while it applies an entry, and never what the entry does.
 *
 * @param entryBytesMax the most that it keeps for one log entry, which may remove a thousand of the
 *     largest values
 */
public record PreviousValues(List<ByteString> prefixes, int entryBytesMax) {
  /** Keeps none. */
  public static final PreviousValues NONE = of(List.of());

  private static final int ENTRY_BYTES_DEFAULT = 4 << 20;

  /** Keeps those below {@code prefixes}, with a server's limit. */
  public static PreviousValues of(List<ByteString> prefixes) {
    return new PreviousValues(List.copyOf(prefixes), ENTRY_BYTES_DEFAULT);
  }

  /** Whether it keeps those of {@code key}, and so of all keys that start with it. */
  public boolean covers(ByteString key) {
    for (int i = 0; i < prefixes.size(); i++) {
      if (key.startsWith(prefixes.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Whether it keeps those of some key in {@code range}. */
  public boolean overlaps(KeyRange range) {
    return prefixes.stream().map(KeyRange::ofPrefix).anyMatch(range::overlaps);
  }
}
