package io.flotilla.shardkv.redis.pages;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares two collections by their elements, however these are spread over pages. It holds only
 * the children of one stored page at each height.
 *
 * @param read returns the rows of stored pages, and an empty one for a page that is missing
 */
public record Comparison(Function<List<PageRef>, List<ByteString>> read) {
  /**
   * Whether a collection that is all in memory equals the one with this head's row. That is false
   * also if the stored one is damaged, or changes meanwhile.
   */
  public boolean isSame(Head built, ByteString row) {
    try {
      Head stored = Head.decode(row);
      return built.kind() == stored.kind()
          && built.numbers().equals(stored.numbers())
          && built.bytes() == stored.bytes()
          && Iterables.elementsEqual(elementsOf(built.roots()), elementsOf(stored.roots()));
    } catch (PageFault damaged) {
      return false;
    }
  }

  /**
   * A hash of the collection with this head's row, which equal collections share. It is empty if
   * the collection is damaged.
   */
  public Optional<HashCode> digest(ByteString row) {
    try {
      Head head = Head.decode(row);
      Hasher hasher = Hashing.sha256().newHasher().putByte(head.kind().code);
      head.numbers().forEach(hasher::putLong);
      for (Element each : elementsOf(head.roots())) {
        hasher.putInt(each.key().size()).putBytes(each.key().asReadOnlyByteBuffer());
        hasher.putInt(each.value().size()).putBytes(each.value().asReadOnlyByteBuffer());
      }
      return Optional.of(hasher.hash());
    } catch (PageFault damaged) {
      return Optional.empty();
    }
  }

  private Iterable<Element> elementsOf(List<Page> pages) {
    return FluentIterable.from(pages).transformAndConcat(this::elementsBelow);
  }

  private Iterable<Element> elementsBelow(Page page) {
    List<Integer> indexes = IntStream.range(0, page.size()).boxed().toList();
    return page.height == 0
        ? Lists.transform(indexes, page::element)
        : elementsOf(children(page, indexes));
  }

  private List<Page> children(Page parent, List<Integer> indexes) {
    if (parent.changed(0).isPresent()) {
      return indexes.stream().map(index -> parent.changed(index).orElseThrow()).toList();
    }
    List<PageRef> refs = indexes.stream().map(parent::ref).toList();
    List<Page> children = new ArrayList<>();
    for (ByteString row : read.apply(refs)) {
      Page child = Page.decode(row);
      PageFault.requireIntact(
          Page.stampOf(row) == refs.get(children.size()).stamp()
              && child.height == parent.height - 1);
      children.add(child);
    }
    return children;
  }
}
