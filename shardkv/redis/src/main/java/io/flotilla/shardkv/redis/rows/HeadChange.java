package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.rows.OpenCollection.Unsaved;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A written key that loses a head with pages, or gets a changed collection, or both. Pure.
 *
 * @param stored its old head, if that has pages and was read
 */
record HeadChange(ByteString key, Optional<Head> stored, Optional<Unsaved> unsaved) {
  static List<HeadChange> allOf(Rows rows) {
    List<HeadChange> changes = new ArrayList<>();
    rows.written()
        .forEach((key, entry) -> {
          Optional<Unsaved> unsaved = entry.flatMap(Rows.Entry::unsaved);
          // SAFETY redis-new-deadlines-keep-pages: EXPIRE would delete the elements
          if (unsaved.isEmpty() && entry.filter(Rows.Entry::isCollection).isPresent()) {
            return;
          }
          Optional<Head> stored = rows.comparedHead(key).filter(Head::hasPages);
          if (stored.isPresent() || unsaved.isPresent()) {
            changes.add(new HeadChange(key, stored, unsaved));
          }
        });
    return changes;
  }

  /** Whether the collection of a key is no larger than before, which a full quota allows. */
  static boolean fits(Rows rows, ByteString key, Rows.Entry entry) {
    // A new stream can have no elements, but its head takes space.
    long before = rows.comparedHead(key).map(Head::bytes).orElse(-1L);
    return entry.unsaved().filter(now -> now.head().bytes() <= before).isPresent();
  }
}
