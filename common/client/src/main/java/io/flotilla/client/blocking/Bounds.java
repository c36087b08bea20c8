package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.request.Requests;

/**
 * Builds a {@link Range} from keys of a store's own type. The range is for that store, and for its
 * views and transactions. Keys are compared by the bytes that their codec gives them. Immutable.
 *
 * <pre>{@code files.scan(files.bounds().textPrefix(Tuple.of(folder, "img")).range())}</pre>
 *
 * @param <K> the type of the keys
 */
public final class Bounds<K> {
  private final KeyspaceLayout<K, ?> layout;
  private final Range range;

  Bounds(KeyspaceLayout<K, ?> layout, Range range) {
    this.layout = layout;
    this.range = range;
  }

  /** The keys that begin with {@code start}. For a tuple, they have all of its parts. */
  public Bounds<K> prefix(K start) {
    return withPrefix(bytes(start));
  }

  /**
   * Like {@link #prefix}, but the last part of a tuple need only begin with that of {@code start}.
   *
   * @throws FlotillaException INVALID_ARGUMENT unless the keys are {@link Codec#TEXT}, or {@link
   *     Codec#TUPLE} and that part is text or bytes
   */
  public Bounds<K> textPrefix(K start) {
    ByteString whole = bytes(start);
    if (layout.keys().equals(Codec.TEXT)) {
      return withPrefix(whole);
    }
    if (layout.keys().equals(Codec.TUPLE) && start instanceof Tuple tuple && tuple.endsWithText()) {
      return withPrefix(TupleEncoding.unterminated(whole));
    }
    throw Requests.invalid("textPrefix needs text, or a tuple whose last part is text or bytes");
  }

  /** Sets the inclusive lower bound. It is a whole key, as in {@link Range#from}. */
  public Bounds<K> from(K key) {
    return new Bounds<>(layout, range.from(bytes(key)));
  }

  /** Sets the exclusive upper bound. It is a whole key, as in {@link Range#to}. */
  public Bounds<K> to(K key) {
    return new Bounds<>(layout, range.to(bytes(key)));
  }

  /** The range, to which you can add options such as {@link Range#reverse}. */
  public Range range() {
    return range;
  }

  private Bounds<K> withPrefix(ByteString prefix) {
    return new Bounds<>(layout, new Range(range.request().toBuilder().setPrefix(prefix).build()));
  }

  private ByteString bytes(K key) {
    if (layout.keys().equals(Codec.LONG)) {
      throw Requests.invalid(
          "keys of Codec.LONG sort as text, with 10 before 9; use Codec.TUPLE for ranges of numbers");
    }
    return layout.key(key).substring(layout.prefix().size());
  }
}
