package io.flotilla.shardkv.salvage;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.TransactionId;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** What a replay does not know about one shard. A key that has become doubtful stays so. */
public final class ShardDoubts {
  static final KeyRange ALL = new KeyRange(ByteString.EMPTY, ByteString.EMPTY);

  /** Above so many doubtful ranges, the whole shard is doubtful. */
  private static final int RANGES_MAX = 16;

  final VersionShift shift = new VersionShift();

  /** The keys that the replay has expired, perhaps earlier than the group did. */
  final TreeSet<ByteString> expired = new TreeSet<>(KeyOrder.UNSIGNED);

  /** The shards of other groups that may still wait for each decision that is doubtful here. */
  final TreeMap<TransactionId, List<Integer>> undecided = new TreeMap<>();

  /** Without its sessions, locks and leases, no command of the shard has a known outcome. */
  final boolean lacksSessions;

  private final boolean lacksDeadlines;
  private final Optional<KeyRange> gap;
  private final TreeMap<ByteString, Optional<Row>> keys = new TreeMap<>(KeyOrder.UNSIGNED);
  private final List<KeyRange> ranges = new ArrayList<>();

  ShardDoubts(Function<RowKind, Optional<KeyRange>> unreadable) {
    this.gap = unreadable.apply(RowKind.DATA);
    this.lacksSessions = unreadable.apply(RowKind.SESSION).isPresent();
    this.lacksDeadlines = unreadable.apply(RowKind.EXPIRY).isPresent();
  }

  /** The doubtful keys, each with the row that it had when it became doubtful. */
  public NavigableMap<ByteString, Optional<Row>> keys() {
    return Collections.unmodifiableNavigableMap(keys);
  }

  /** The ranges in which every key is doubtful, beside the one that cannot be read. */
  public List<KeyRange> ranges() {
    return List.copyOf(ranges);
  }

  /** The shards of other groups that may get a wrong decision from this one. */
  public List<Integer> partners() {
    return undecided.values().stream().flatMap(List::stream).distinct().sorted().toList();
  }

  /** Whether the replay may have given other versions than the group did. */
  public boolean isShifted() {
    return !shift.isNone();
  }

  /** Whether any row may differ from the original one in more than its version. */
  boolean hasAny() {
    return gap.isPresent()
        || lacksSessions
        || lacksDeadlines
        || !keys.isEmpty()
        || !ranges.isEmpty();
  }

  /** Whether the replay of this shard may differ from the original in any way. */
  boolean isDisturbed() {
    return hasAny() || isShifted();
  }

  boolean isUnreadable(Part.Claim claim) {
    return gap.filter(range -> meets(claim, range)).isPresent();
  }

  boolean isDoubtful(Part.Claim claim) {
    ByteString next =
        keys.ceilingKey(claim.range().map(KeyRange::from).orElse(claim.key().bytes()));
    return (next != null && claim.covers(next))
        || ranges.stream().anyMatch(range -> meets(claim, range));
  }

  void add(ByteString key, Optional<Row> before) {
    if (ranges.stream().noneMatch(range -> range.contains(key))) {
      keys.putIfAbsent(key, before);
    }
  }

  void add(KeyRange range) {
    if (ranges.stream().anyMatch(known -> encloses(known, range))) {
      return;
    }
    KeyRange added = ranges.size() < RANGES_MAX ? range : ALL;
    ranges.removeIf(known -> encloses(added, known));
    ranges.add(added);
  }

  private static boolean encloses(KeyRange outer, KeyRange inner) {
    return outer.contains(inner.from())
        && (outer.to().equals(inner.to())
            || (!inner.to().isEmpty() && outer.isBelowEnd(inner.to())));
  }

  private static boolean meets(Part.Claim claim, KeyRange range) {
    return claim.range().map(range::overlaps).orElseGet(() -> range.contains(claim.key().bytes()));
  }
}
