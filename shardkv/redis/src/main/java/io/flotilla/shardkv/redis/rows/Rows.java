package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.Transaction;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Head;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PageFault;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.OpenCollection.Unsaved;
import io.flotilla.v1.Compare;
import io.flotilla.v1.GetResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The keys as a series of commands sees them: the rows that were read, under the writes of the
 * earlier commands. It notes which rows the commands depend on. Pure.
 */
public final class Rows {

  /**
   * What an existing key holds.
   *
   * @param value a string, or the stored head of a collection; empty beside {@code unsaved}
   */
  public record Entry(
      ByteString value, Deadline deadline, boolean isCollection, Optional<Unsaved> unsaved) {
    public Entry until(Deadline other) {
      return new Entry(value, other, isCollection, unsaved);
    }

    /** Whether Redis calls it a string, which it also does with one of the {@link LargeStrings}. */
    public boolean isString() {
      return !isCollection || storedKind().equals(Optional.of(Kind.STRING));
    }

    /** The kind of a collection; empty if its head is damaged. */
    private Optional<Kind> storedKind() {
      return unsaved.map(it -> it.head().kind()).or(() -> Head.kindOf(value));
    }

    /** The collection, if this is the entry of {@code key}. */
    Unsaved collection(ByteString key) {
      return unsaved.orElseGet(() -> new Unsaved(key, Head.decode(value)));
    }

    int bytes() {
      return unsaved.map(it -> it.head().rowBytes()).orElse(value.size());
    }
  }

  private static final int LIGHT_SHARE = 8;

  private final NavigableMap<ByteString, GetResponse> stored;
  private final Map<ByteString, Long> times;
  private final long guessedMillis;
  private final Set<ByteString> lackingTime = new TreeSet<>(KeyOrder.UNSIGNED);
  private final Map<ByteString, Long> versionsRead = new TreeMap<>(KeyOrder.UNSIGNED);
  private final WrittenKeys written = new WrittenKeys();
  private final KnownPages known;
  private final PageUse pages;

  private final OpenCollections collections;
  private final LargeStrings largeStrings;

  private final RandomGenerator random;
  private final Optional<ScriptAttempt> attempt;
  private boolean lacksRows;
  private boolean needsSlowLane;
  private final Map<Cost, Long> spent = new EnumMap<>(Cost.class);

  /** The sum of all kinds, which decides on the lane and on the sharing of a commit. */
  private long work;

  /**
   * @param stored empty for a first run, which shows whether the commands need rows at all
   * @param times the time of the shards of those keys for which an earlier run has lacked it
   * @param guessedMillis lets a run go on without a time, so that it finds all that it lacks
   * @param attempt present for jobs with scripts or with much work
   */
  public Rows(
      NavigableMap<ByteString, GetResponse> stored,
      Map<ByteString, Long> times,
      long guessedMillis,
      KnownPages known,
      Optional<ScriptAttempt> attempt) {
    this.attempt = attempt;
    this.known = known;
    this.pages = new PageUse(known, this);
    this.collections = new OpenCollections(this, pages);
    this.largeStrings = new LargeStrings(known, collections);
    this.random = new SplittableRandom(known.seed);
    this.stored = stored;
    this.times = times;
    this.guessedMillis = guessedMillis;
  }

  /** Keys with similar names have similar values, on which a script can usually go on. */
  private GetResponse mostAlike(ByteString key) {
    return Stream.of(stored.lowerEntry(key), stored.higherEntry(key))
        .filter(row -> row != null && !row.getValue().getCollection())
        .max(
            Comparator.comparingInt(
                row -> Arrays.mismatch(row.getKey().toByteArray(), key.toByteArray())))
        .map(Map.Entry::getValue)
        .orElse(GetResponse.getDefaultInstance());
  }

  public Optional<ScriptAttempt> attempt() {
    return attempt;
  }

  /** The time of this node, which costs no read, but differs from that of other nodes. */
  public long nodeMillis() {
    return guessedMillis;
  }

  /** Redis also has empty and longer keys, and keys that begin like those of our pages. */
  public static boolean canExist(ByteString key) {
    return !key.isEmpty() && key.size() <= KeyLimits.KEY_BYTES_MAX && !PageKey.is(key);
  }

  /** Refuses a string that no row could hold. */
  public static void checkLength(long valueBytes) {
    if (valueBytes > KeyLimits.VALUE_BYTES_MAX) {
      throw LargeStrings.tooLong(KeyLimits.VALUE_BYTES_MAX);
    }
  }

  /** The time of the key's shard, in milliseconds since 1970. Asking for it may cost a read. */
  public LongSupplier time(ByteString key) {
    return () -> {
      if (!times.containsKey(key)) {
        lackingTime.add(key);
      }
      return times.getOrDefault(key, guessedMillis);
    };
  }

  public Optional<Entry> get(ByteString key) {
    Optional<Entry> own = written().get(key);
    if (own != null) {
      return own.filter(entry -> !entry.deadline().hasPassed(time(key)));
    }
    GetResponse row = read(key);
    return row.getFound()
        ? Optional.of(
            new Entry(row.getValue(), Deadline.of(row), row.getCollection(), Optional.empty()))
        : Optional.empty();
  }

  /** The string at a key. A collection ends the command with WRONGTYPE. */
  public Optional<ByteString> value(ByteString key) {
    return string(key).map(entry -> entry.isCollection ? largeStrings.read(key) : entry.value);
  }

  /** The length of that string, for which no page is read; 0 for an absent key. */
  public long length(ByteString key) {
    return string(key)
        .map(entry -> entry.isCollection ? largeStrings.length(key) : entry.value.size())
        .orElse(0L);
  }

  private Optional<Entry> string(ByteString key) {
    Optional<Entry> entry = get(key);
    if (entry.isPresent() && !entry.get().isString()) {
      throw CommandError.wrongType();
    }
    return entry;
  }

  public ByteString valueOrEmpty(ByteString key) {
    return value(key).orElse(ByteString.EMPTY);
  }

  public boolean has(ByteString key) {
    return get(key).isPresent();
  }

  /** Empty for a string and for an absent key. */
  public Optional<Kind> kind(ByteString key) {
    return get(key)
        .filter(entry -> !entry.isString())
        .map(entry -> entry.storedKind().orElseThrow(PageFault::damaged));
  }

  /** The collection at a key, which is empty if the key is absent. Another type is an error. */
  public OpenCollection open(ByteString key, Kind kind) {
    return collections.open(key, kind);
  }

  /** An empty collection in place of whatever the key holds. What was opened stays readable. */
  public OpenCollection create(ByteString key, Kind kind) {
    return create(key, kind, Deadline.NEVER);
  }

  public OpenCollection create(ByteString key, Kind kind, Deadline deadline) {
    return collections.create(key, kind, deadline);
  }

  /**
   * Gives the same numbers in each run of a commit, so that a run finds the pages it has asked for.
   */
  public RandomGenerator random() {
    return random;
  }

  /** Runs the function of a command, and keeps what it has changed in its collections. */
  Reply run(Rule rule, Request request) {
    return collections.run(rule, request);
  }

  /**
   * Runs a step for each item. If one lacks pages, the others still ask for theirs before the
   * command ends, so that it needs no run for each item.
   */
  public <T> void forEach(List<T> items, Consumer<T> step) {
    Optional<PageFault> last = Optional.empty();
    for (T item : items) {
      try {
        step.accept(item);
      } catch (PageFault fault) {
        if (!lacksPages()) {
          throw fault;
        }
        last = Optional.of(fault);
      }
    }
    if (last.isPresent()) {
      throw last.get();
    }
  }

  /** Whether this run is dropped for lack of pages, and has room for some that it may not need. */
  public boolean mayReadAhead() {
    return lacksPages() && pageBytes() < known.workLimit.most() / 2;
  }

  /** 0 for an absent key. Empty after a write, which gets its version only when it commits. */
  public OptionalLong version(ByteString key) {
    return isWritten(key) ? OptionalLong.empty() : OptionalLong.of(read(key).getVersion());
  }

  /** The row as it was read, which is compared from now on. */
  public GetResponse read(ByteString key) {
    GetResponse row = stored.get(key);
    if (row == null && !canExist(key)) {
      return GetResponse.getDefaultInstance();
    } else if (row == null) {
      lacksRows = true;
      return attempt.isPresent() ? mostAlike(key) : GetResponse.getDefaultInstance();
    }
    // SAFETY redis-reads-are-compared: another writer's change would be overwritten or missed
    versionsRead.put(key, row.getVersion());
    return row;
  }

  /** Sets a key to a string. Its shard removes it if the deadline has passed. */
  public void put(ByteString key, ByteString value, Deadline deadline) {
    if (largeStrings.fitsRow(value)) {
      put(key, new Entry(value, deadline, false, Optional.empty()));
    } else {
      largeStrings.create(key, value, deadline);
    }
  }

  /**
   * Sets a key to a string, to an unsaved collection, or to its own entry with another deadline.
   */
  public void put(ByteString key, Entry entry) {
    checkLength(entry.bytes());
    if (entry.deadline.expiry().hasLease()) {
      // The new value is compared with the old one.
      charge(entry.value.size() / Long.BYTES);
      if (new RowWrites(this).leasedWrite(key, entry.value, entry).isEmpty()) {
        throw CommandError.of(Refusal.OTHER, "the key has a lease, which this command cannot keep");
      }
    }
    written.put(key, entry.deadline.hasAlwaysPassed() ? Optional.empty() : Optional.of(entry));
  }

  /** Gives {@code to} the value and deadline of {@code from}, which exists. */
  public void copy(ByteString from, ByteString to) {
    Entry entry = get(from).orElseThrow();
    put(to, entry.isCollection ? collections.copyOf(from) : entry);
  }

  /** Changes the string that was read at a key, and keeps its deadline. */
  public void replace(ByteString key, ByteString value) {
    Optional<Entry> old = get(key);
    if (old.filter(Entry::isCollection).isPresent() && !largeStrings.fitsRow(value)) {
      largeStrings.change(key, value);
    } else {
      put(key, value, old.map(Entry::deadline).orElse(Deadline.NEVER));
    }
  }

  /** Removes a key, and returns whether it existed. */
  public boolean remove(ByteString key) {
    boolean exists = has(key);
    if (exists) {
      written.put(key, Optional.empty());
    }
    return exists;
  }

  /** Accounts for work that a command is about to do. */
  public void charge(long units) {
    charge(Cost.WORK, units);
  }

  public void charge(Cost cost, long units) {
    spent.merge(cost, units, Long::sum);
    work += units;
    if (!allows(cost, 0)) {
      throw CommandError.of(Refusal.WORK, "the transaction computes or returns too much; split it");
    }
  }

  /**
   * What to charge for work that takes time, but no memory beyond the request and the pages. A
   * large run has more time, so only a part of that work counts from there on.
   */
  public long light(long units) {
    long inFull = Math.min(units, Math.max(0, known.workLimit.large() - work));
    return inFull + (units - inFull + LIGHT_SHARE - 1) / LIGHT_SHARE;
  }

  /** Whether the run needs a commit of its own, with more time. */
  public boolean isLarge() {
    return Math.max(work, pages.bytes()) >= known.workLimit.large();
  }

  /** Whether the run may do so much more work. */
  public boolean allows(Cost cost, long units) {
    return spent.getOrDefault(cost, 0L) + units <= cost.multiple * known.workLimit.most()
        && allows(work + units, Long.MAX_VALUE);
  }

  /** The same for a total of work or bytes of pages, with its limit in the slow lane. */
  boolean allows(long total, long most) {
    WorkLimit limit = known.workLimit;
    if (total > limit.onLoop()
        && total <= most
        && attempt.filter(ScriptAttempt::isSlow).isEmpty()) {
      needsSlowLane = true;
      attempt.ifPresent(ScriptAttempt::exceed);
      return false;
    }
    return total <= most;
  }

  /** Whether a command was refused work that the slow lane allows. The run then means nothing. */
  public boolean needsSlowLane() {
    return needsSlowLane;
  }

  /** Runs several commands. If that throws, none of their writes remains. */
  public Reply together(Supplier<Reply> commands) {
    return written.together(commands);
  }

  public long work() {
    return work;
  }

  public boolean hasWorkedEnough() {
    return work > known.workLimit.shared()
        || isLarge()
        || pages.hasUsedEnough()
        || attempt.filter(ScriptAttempt::hasWorkedEnough).isPresent();
  }

  /** Whether a command has asked for a row that was not read. The run then means nothing. */
  public boolean lacksRows() {
    return lacksRows;
  }

  /** The same for a page. */
  public boolean lacksPages() {
    return !pages.lacking().isEmpty();
  }

  public List<PageCache.Name> lackingPages() {
    return List.copyOf(pages.lacking());
  }

  /** The size of the pages that the commands have used or lacked. */
  public long pageBytes() {
    return pages.bytes();
  }

  KnownPages known() {
    return known;
  }

  /** The keys whose time a command has asked for in vain. With any, the run means nothing. */
  public List<ByteString> lackingTime() {
    return List.copyOf(lackingTime);
  }

  /** The keys on whose rows the replies and writes depend. */
  public List<ByteString> keysRead() {
    return List.copyOf(versionsRead.keySet());
  }

  /** The keys that are compared or written. */
  List<ByteString> keysUsed() {
    return Stream.concat(versionsRead.keySet().stream(), written().keySet().stream())
        .distinct()
        .toList();
  }

  /** What the commands have left at the keys that they have written. */
  public Map<ByteString, Optional<Entry>> written() {
    return written.entries;
  }

  /** The stored head of a compared key. Empty also if its value was not read, or is damaged. */
  Optional<Head> comparedHead(ByteString key) {
    try {
      return isCompared(key) && read(key).getCollection()
          ? Optional.of(Head.decode(read(key).getValue()))
          : Optional.empty();
    } catch (PageFault noHead) {
      return Optional.empty();
    }
  }

  /** The bytes of the strings and heads that the commands have left. */
  public long writtenBytes() {
    return written.bytes();
  }

  boolean isCompared(ByteString key) {
    return versionsRead.containsKey(key);
  }

  public boolean isStored(ByteString key) {
    return stored.containsKey(key);
  }

  public boolean isWritten(ByteString key) {
    return written().containsKey(key);
  }

  /** Whether the commands have left the key present, and it is not known to have existed. */
  public boolean mayBeCreated(ByteString key) {
    return written().getOrDefault(key, Optional.empty()).isPresent()
        && versionsRead.getOrDefault(key, 0L) == 0;
  }

  /** The conditions under which the replies and writes are right. */
  public List<Compare> compares() {
    List<Compare> compares = new ArrayList<>(versionsRead.size());
    versionsRead.forEach((key, version) -> compares.add(Transaction.version(key, version)));
    return compares;
  }
}
