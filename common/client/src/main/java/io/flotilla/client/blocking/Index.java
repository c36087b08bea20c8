package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.Range;
import io.flotilla.client.request.Requests;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the rows of a {@link Table} by a tuple that is made of their value. Immutable.
 *
 * <p>The function must depend on nothing but the value, and be the same in all processes. The table
 * knows an index only by its name, so a changed function needs a new name.
 *
 * @param <V> the type of the table's values
 */
public final class Index<V> {
  final boolean isUnique;
  private final String name;
  private final Function<V, Tuple> tuple;
  private final Predicate<V> condition;

  private Index(String name, boolean isUnique, Function<V, Tuple> tuple, Predicate<V> condition) {
    this.name = checkedName(name);
    this.isUnique = isUnique;
    this.tuple = Objects.requireNonNull(tuple);
    this.condition = condition;
  }

  /**
   * An index in which any number of rows can have the same tuple.
   *
   * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores
   */
  public static <V> Index<V> of(String name, Function<V, Tuple> tuple) {
    return new Index<>(name, false, tuple, any -> true);
  }

  /** An index that refuses a second row with the same tuple, with DUPLICATE. */
  public static <V> Index<V> unique(String name, Function<V, Tuple> tuple) {
    return new Index<>(name, true, tuple, any -> true);
  }

  /** The same index for only the rows that pass {@code test}, such as those with some field. */
  public Index<V> where(Predicate<V> test) {
    return new Index<>(name, isUnique, tuple, condition.and(test));
  }

  /** The name under which the table stores this index. */
  public String name() {
    return name;
  }

  /** Begins a range whose prefix and bounds are tuples of this index, or their first parts. */
  public Bounds<Tuple> bounds() {
    return new Bounds<>(
        new KeyspaceLayout<>(ByteString.EMPTY, Codec.TUPLE, Codec.TEXT), Range.all());
  }

  @Override
  public String toString() {
    return describe(name, isUnique);
  }

  Optional<Tuple> tupleOf(V value) {
    return condition.test(value)
        ? Optional.of(Objects.requireNonNull(tuple.apply(value), "it returned null"))
        : Optional.empty();
  }

  static String describe(String name, boolean isUnique) {
    return (isUnique ? "the unique index '" : "the index '") + name + "'";
  }

  static String checkedName(String name) {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw Requests.invalid(
          "the name of an index has 1 to 64 of A-Z, a-z, 0-9, '.', '-' and '_', unlike '"
              + name
              + "'");
    }
    return name;
  }
}
