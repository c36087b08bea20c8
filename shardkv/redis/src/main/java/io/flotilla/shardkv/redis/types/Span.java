package io.flotilla.shardkv.redis.types;

import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.PagedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The ranks from {@code from} up to {@code to}, which is not among them. Ranks count from 0. */
record Span(long from, long to) {
  Span {
    to = Math.max(from, to);
  }

  /** Two indexes as Redis takes them: both are included, and negative ones count from the end. */
  static Span ofIndexes(long first, long last, long size) {
    long from = first < 0 ? Math.max(0, size + first) : Math.min(first, size);
    return new Span(from, last < 0 ? size + last + 1 : Math.min(last, size - 1) + 1);
  }

  long length() {
    return to - from;
  }

  /** Skips {@code offset} ranks at one end, and keeps at most {@code count} of the next ones. */
  Span part(long offset, long count, boolean isFromTop) {
    long skipped = Math.min(offset, length());
    long kept = Math.min(count, length() - skipped);
    long start = isFromTop ? to - skipped - kept : from + skipped;
    return new Span(start, start + kept);
  }

  List<Element> read(PagedMap map, boolean isFromTop) {
    List<Element> elements = new ArrayList<>(map.range(from, to));
    if (isFromTop) {
      Collections.reverse(elements);
    }
    return elements;
  }
}
