package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.Transaction;
import io.flotilla.v1.Compare;
import io.flotilla.v1.RangeState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A page that a run has read, with the compare that proves it. Pages often overlap, as when a
 * function takes one job after another, and the commit compares each key only once. Pure.
 */
record ScannedPage(Compare compare, List<ScanPage.Row> rows) {
  static ScannedPage of(Range range, ScanPage page) {
    return new ScannedPage(Transaction.unchanged(range, page), page.rows());
  }

  /** The compares that hold while all pages are current. */
  static List<Compare> compares(List<ScannedPage> pages) {
    List<Compare> compares = new ArrayList<>();
    NavigableMap<ByteString, Long> compared = new TreeMap<>(KeyOrder.UNSIGNED);
    ByteString end = ByteString.EMPTY;
    Comparator<ScannedPage> order = Comparator.comparing(ScannedPage::from, KeyOrder.UNSIGNED);
    for (ScannedPage page : pages.stream().sorted(order).toList()) {
      // Other pages leave the keys of locks out, so they prove nothing about them.
      if (LockKeys.areAskedFor(page.compare().getKey())) {
        compares.add(page.compare());
        continue;
      }
      NavigableMap<ByteString, Long> versions = page.versions();
      boolean agrees = versions.headMap(end).equals(compared.subMap(page.from(), page.to()));
      // SAFETY overlapping-pages-agree: a newer page would stand in for an outdated one
      if (!agrees) {
        return page.conflict();
      }
      if (KeyOrder.compare(page.to(), end) > 0) {
        compares.add(page.compareFrom(end, versions.tailMap(end).size()));
        compared.putAll(versions);
        end = page.to();
      }
    }
    return compares;
  }

  /** Two compares that cannot both hold, so that the function runs again. */
  private List<Compare> conflict() {
    return List.of(Transaction.present(compare.getKey()), Transaction.absent(compare.getKey()));
  }

  /** The page keeps its own newest version, because that of a later page could hide a change. */
  private Compare compareFrom(ByteString start, int count) {
    RangeState.Builder rest = compare.getRange().toBuilder().setFrom(start).setCount(count);
    return KeyOrder.compare(start, from()) <= 0
        ? compare
        : compare.toBuilder().setRange(rest).build();
  }

  private NavigableMap<ByteString, Long> versions() {
    NavigableMap<ByteString, Long> versions = new TreeMap<>(KeyOrder.UNSIGNED);
    rows.forEach(row -> versions.put(row.key(), row.value().version()));
    return versions;
  }

  private ByteString from() {
    return higher(compare.getKey(), compare.getRange().getFrom());
  }

  /** The exclusive end, which is never below {@link #from}. */
  private ByteString to() {
    ByteString bound = compare.getRange().getTo();
    ByteString end = above(compare.getKey());
    return higher(from(), bound.isEmpty() || KeyOrder.compare(end, bound) < 0 ? end : bound);
  }

  /** The lowest key above all that have the prefix. There is one, because the prefix has a tag. */
  private static ByteString above(ByteString prefix) {
    byte[] bytes = prefix.toByteArray();
    int last = bytes.length - 1;
    while (bytes[last] == (byte) 0xff) {
      last--;
    }
    bytes[last]++;
    return ByteString.copyFrom(bytes, 0, last + 1);
  }

  private static ByteString higher(ByteString one, ByteString other) {
    return KeyOrder.compare(one, other) >= 0 ? one : other;
  }
}
