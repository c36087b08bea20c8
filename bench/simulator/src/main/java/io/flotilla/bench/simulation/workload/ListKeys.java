package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import io.flotilla.client.VersionedValue;
import io.flotilla.sim.history.serial.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of the transaction workload, and the values that clients last saw. Each value is a list.
 *
 * <p>One list is stored under a different key after each write. That covers deletes and reads of
 * absent keys: a snapshot of its {@link #places} must find it exactly once.
 *
 * <p>The seats of a room are lists that few calls write. They stay absent, or appear while
 * functions scan their room.
 */
public final class ListKeys {
  /** The name of the moving list in the history. */
  static final String MOVING = "moving";

  static final int ROOMS = 16;

  final String prefix;
  final String placesPrefix;
  final String roomsPrefix;
  final List<String> places;

  private final List<String> names;
  private final Map<String, VersionedValue> seen = new TreeMap<>();
  private long elements;

  /**
   * Draws 4 to 11 keys that begin with {@code space}, of which at least two share a shard. Fewer
   * keys give more conflicts.
   */
  ListKeys(RandomGenerator random, String space) {
    this.prefix = space + "t-";
    this.placesPrefix = space + "m-";
    this.roomsPrefix = space + "b-";
    this.places = Stream.of("1", "2", "3").map(placesPrefix::concat).toList();
    this.names =
        Stream.concat(
                Stream.of("{tag}1", "{tag}2"),
                random
                    .ints(0, 1_000)
                    .distinct()
                    .limit(random.nextInt(2, 10))
                    .mapToObj(Integer::toString))
            .map(prefix::concat)
            .sorted()
            .toList();
  }

  /** The keys of the lists that stay in place, in ascending order. */
  List<String> names() {
    return names;
  }

  /** The prefix of a room's seats. */
  String room(int number) {
    return roomsPrefix + number + "-";
  }

  List<String> seats(int room) {
    return Stream.of("a", "b", "c").map(room(room)::concat).toList();
  }

  /** The keys of all lists, seats and places. */
  List<String> all() {
    List<String> all = new ArrayList<>(names);
    IntStream.range(0, ROOMS).mapToObj(this::seats).forEach(all::addAll);
    all.addAll(places);
    return all;
  }

  /** Adds the same new element to each of {@code lists}. */
  List<Effect.Append> appends(List<String> lists) {
    String element = Long.toString(++elements);
    return lists.stream().map(list -> new Effect.Append(list, element)).toList();
  }

  /** Draws {@code count} different keys, at most 4. */
  List<String> draw(RandomGenerator random, int count) {
    return random.ints(0, names.size()).distinct().limit(count).mapToObj(names::get).toList();
  }

  Optional<VersionedValue> lastSeen(String key) {
    return Optional.ofNullable(seen.get(key));
  }

  /** Remembers what a call read, and converts it for the history. */
  Effect.Read saw(String key, Optional<VersionedValue> found) {
    found.ifPresentOrElse(value -> seen.put(key, value), () -> seen.remove(key));
    return read(key, found.map(VersionedValue::value));
  }

  /** The same for a transaction or a view that read {@code keys}, with all places or none. */
  List<Effect.Read> saw(List<String> keys, Function<ByteString, Optional<VersionedValue>> result) {
    keys.forEach(key -> saw(key, result.apply(ByteString.copyFromUtf8(key))));
    return reads(keys, key -> lastSeen(key).map(VersionedValue::value));
  }

  /** Converts the values of {@code keys}, with all places or none, and remembers nothing. */
  List<Effect.Read> reads(List<String> keys, Function<String, Optional<ByteString>> values) {
    List<Effect.Read> reads = new ArrayList<>();
    List<String> moving = new ArrayList<>();
    for (String key : keys) {
      Effect.Read read = read(key, values.apply(key));
      if (places.contains(key)) {
        // A list that is in two places shows its elements twice.
        moving.addAll(read.elements());
      } else {
        reads.add(read);
      }
    }
    if (keys.containsAll(places)) {
      reads.add(new Effect.Read(MOVING, moving));
    }
    return reads;
  }

  public static Effect.Read read(String list, Optional<ByteString> value) {
    return new Effect.Read(
        list, value.map(text -> text.toStringUtf8().lines().toList()).orElse(List.of()));
  }

  /** The bytes that add {@code element} to a list. */
  public static ByteString encode(String element) {
    return ByteString.copyFromUtf8(element + "\n");
  }

  static ByteString extended(Optional<ByteString> list, String element) {
    return list.orElse(ByteString.EMPTY).concat(encode(element));
  }
}
