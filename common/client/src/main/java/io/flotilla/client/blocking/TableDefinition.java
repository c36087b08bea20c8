package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The indexes that a table has, as it stores them; see docs/formats/tables.md. Immutable.
 *
 * @param generation the highest that an index has had
 */
@Internal
public record TableDefinition(ByteString prefix, long generation, List<Stored> indexes) {
  private static final long FORMAT = 1;
  private static final int HEAD_PARTS = 3;
  private static final int INDEX_PARTS = 4;

  /**
   * One index.
   *
   * @param generation is new whenever the index becomes unready. So if it is ready at two moments
   *     with one generation, it was complete in between.
   */
  public record Stored(String name, boolean isUnique, boolean isReady, long generation) {}

  /** The definition of a table that had none. */
  static TableDefinition first(
      ByteString prefix, List<? extends Index<?>> declared, boolean isReady) {
    return new TableDefinition(
        prefix,
        1,
        declared.stream().map(each -> new Stored(each.name(), each.isUnique, isReady, 1)).toList());
  }

  /** Decodes the definition that was found under {@code prefix}. */
  public static TableDefinition read(ByteString prefix, ByteString bytes) {
    try {
      Tuple parts = TupleEncoding.read(bytes);
      if (parts.number(0) != FORMAT) {
        throw new IllegalArgumentException("it has the format " + parts.number(0));
      }
      // Under another prefix, the rows are in other slots than those that their entries name.
      boolean isAtHome = parts.binary(1).equals(prefix);
      List<Stored> indexes = new ArrayList<>();
      for (int at = HEAD_PARTS; at < parts.parts().size(); at += INDEX_PARTS) {
        boolean isReady = isAtHome && parts.number(at + 2) == 1;
        indexes.add(
            new Stored(parts.text(at), parts.number(at + 1) == 1, isReady, parts.number(at + 3)));
      }
      return new TableDefinition(prefix, parts.number(2), indexes);
    } catch (RuntimeException damaged) {
      throw new FlotillaException(
          Code.UNREADABLE,
          "cannot read the definition of the table " + KeyText.quoted(prefix) + ": " + damaged,
          damaged);
    }
  }

  /** What each copy holds. */
  public ByteString bytes() {
    List<Object> parts = new ArrayList<>(List.of(FORMAT, prefix, generation));
    for (Stored each : indexes) {
      parts.addAll(
          List.of(each.name, each.isUnique ? 1L : 0L, each.isReady ? 1L : 0L, each.generation));
    }
    return TupleEncoding.write(parts);
  }

  /** What is stored of the index with this name. */
  public Optional<Stored> find(String name) {
    return indexes.stream().filter(each -> each.name.equals(name)).findFirst();
  }

  /** What is stored of {@code index}. Another kind of index with its name does not count. */
  Optional<Stored> find(Index<?> index) {
    return find(index.name()).filter(each -> each.isUnique == index.isUnique);
  }

  Optional<Stored> ready(Index<?> index) {
    return find(index).filter(Stored::isReady);
  }

  TableDefinition withUnready(Index<?> index) {
    return with(new Stored(index.name(), index.isUnique, false, generation + 1));
  }

  /** The same indexes, all unready, with a generation that is also above {@code other}. */
  public TableDefinition allUnready(long other) {
    long next = Math.max(generation, other) + 1;
    return new TableDefinition(
        prefix,
        next,
        indexes.stream().map(each -> new Stored(each.name, each.isUnique, false, next)).toList());
  }

  /** The same, with {@code index} ready. */
  public TableDefinition withReady(Stored index) {
    return with(new Stored(index.name, index.isUnique, true, index.generation));
  }

  TableDefinition without(String name) {
    return new TableDefinition(
        prefix, generation, indexes.stream().filter(each -> !each.name.equals(name)).toList());
  }

  private TableDefinition with(Stored index) {
    List<Stored> all = new ArrayList<>(indexes);
    find(index.name).ifPresentOrElse(old -> all.set(all.indexOf(old), index), () -> all.add(index));
    return new TableDefinition(prefix, Math.max(generation, index.generation), all);
  }
}
