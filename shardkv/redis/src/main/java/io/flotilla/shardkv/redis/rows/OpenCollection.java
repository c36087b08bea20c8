package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PageSource;
import io.flotilla.shardkv.redis.pages.PagedMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A collection while one command uses it. {@link Rows} keeps its changes if the command returns,
 * and drops them if it throws. Pure.
 */
public final class OpenCollection {
  /**
   * A collection that commands have changed or moved, and whose pages are not written yet.
   *
   * @param home the key under which its unchanged pages are stored
   */
  public record Unsaved(ByteString home, Head head) {}

  private final Unsaved before;
  private final Deadline deadline;
  private final boolean exists;
  private final PagedMap map;
  private final PagedMap second;
  private List<Long> numbers;
  private boolean replaces;

  OpenCollection(Unsaved before, Deadline deadline, boolean exists, PageUse pages) {
    PageSource source = pages.sourceOf(before.home, before.head.id());
    this.before = before;
    this.deadline = deadline;
    this.exists = exists;
    this.map = new PagedMap(before.head.first(), source);
    this.second = new PagedMap(before.head.second(), source);
    this.numbers = before.head.numbers();
  }

  /** The key exists while this has elements. That of a stream also exists without any. */
  public PagedMap map() {
    return map;
  }

  /** The other map of a sorted set. */
  public PagedMap second() {
    return second;
  }

  /** Whether the key held this collection when the command began. */
  public boolean exists() {
    return exists;
  }

  /** One of the few numbers that a kind may keep. All are 0 at first. */
  public long number(int index) {
    return index < numbers.size() ? numbers.get(index) : 0;
  }

  public void setNumber(int index, long value) {
    int count = Math.max(numbers.size(), Objects.checkIndex(index, Head.NUMBERS_MAX) + 1);
    numbers = IntStream.range(0, count).mapToObj(i -> i == index ? value : number(i)).toList();
  }

  Kind kind() {
    return before.head.kind();
  }

  /** Has it take the place of whatever its key holds, even if it stays empty. */
  void replaceKey() {
    replaces = true;
  }

  boolean isChanged() {
    return replaces || !head().equals(before.head);
  }

  /** What its key holds now. */
  Optional<Rows.Entry> entry() {
    return map.size() == 0 && kind() != Kind.STREAM
        ? Optional.empty()
        : Optional.of(
            new Rows.Entry(
                ByteString.EMPTY, deadline, true, Optional.of(new Unsaved(before.home, head()))));
  }

  private Head head() {
    return new Head(kind(), before.head.id(), numbers, map.root(), second.root());
  }
}
