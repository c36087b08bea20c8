package io.flotilla.shardkv.salvage;

import static io.flotilla.shardkv.rules.TestGroup.SHARD;
import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.rules.KeyListener;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.TestGroup;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.Verdict;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay on a damaged checkpoint keeps or names each write of a lock in portions. */
final class PortionSalvageTest {
  private static final OpId ID = new OpId(TestGroup.EARLY, 1, 1);
  private static final List<String> KEYS = List.of("a", "b");
  private static final List<KvCommand> LOCK =
      List.of(
          outline(),
          portion(2, "a", new Change.Put(bytes("new"))),
          portion(3, "b", new Change.Append(bytes("new"))),
          prepare(4, Part.EMPTY));

  private TestGroup group = TestGroup.serving(1);

  @ParameterizedTest(name = "{0} rows are in the checkpoint")
  @ValueSource(ints = {1, 2, 3, 4})
  void itsKeysAreNamedWhicheverOfItsRowsAreLost(int stored) throws StoreDamage {
    for (int lost = 1; lost < 1 << stored; lost++) {
      group = TestGroup.serving(1);
      LOCK.subList(0, stored).forEach(group::apply);
      loseRows(lost);

      ShardDoubts doubts = replay(RowKind.SESSION, ShardDoubts.ALL, committedAfter(stored));

      assertThat(KEYS).as("lost rows %d", lost).allMatch(key -> isNamed(doubts, key));
      assertThat(List.of(value("a"), value("b"))).containsOnly(Optional.empty());
    }
  }

  @Test
  void aTornLockThatStillWaitsIsNamed() throws StoreDamage {
    LOCK.forEach(group::apply);
    loseRows(0b10);

    ShardDoubts doubts = replay(RowKind.SESSION, ShardDoubts.ALL, List.of());

    assertThat(KEYS).allMatch(key -> isNamed(doubts, key));
  }

  @Test
  void aPortionThatAnOutdatedRowRefusesNamesTheOtherPortions() throws StoreDamage {
    // An older layer shows this value through the gap, and nothing can be appended to it.
    group.put(0, 0, 0, "b", "x".repeat(KeyLimits.VALUE_BYTES_MAX));

    ShardDoubts doubts = replay(RowKind.DATA, KeyRange.ofPrefix(bytes("b")), committedAfter(0));

    assertThat(value("a")).isEmpty();
    assertThat(isNamed(doubts, "a")).isTrue();
  }

  @Test
  void aGapBesideItsKeysChangesNothing() throws StoreDamage {
    LOCK.subList(0, 2).forEach(group::apply);

    ShardDoubts doubts = replay(RowKind.DATA, KeyRange.ofPrefix(bytes("z")), committedAfter(2));

    assertThat(List.of(value("a"), value("b"))).containsOnly(Optional.of(bytes("new")));
    assertThat(KEYS).noneMatch(key -> isNamed(doubts, key));
  }

  /** Removes the rows of the lock whose bits are set. */
  private void loseRows(int bits) throws StoreDamage {
    List<ByteString> lost = new ArrayList<>();
    RowCursor cursor = group.rows.scan(namespace(), RowKind.SESSION, ByteString.EMPTY);
    for (int bit = 1; cursor.next(); bit <<= 1) {
      if ((bits & bit) != 0) {
        lost.add(cursor.key());
      }
    }
    lost.forEach(key -> group.rows.remove(namespace(), RowKind.SESSION, key));
  }

  private List<KvCommand> committedAfter(int stored) {
    Lock.Id lock = outline().lock();
    Verdict commit = new Verdict(Branch.THEN, group.state().tally().counter());
    List<KvCommand> log = new ArrayList<>(LOCK.subList(stored, LOCK.size()));
    log.add(new KvCommand.Settle(List.of(new Step.Resolve(lock, commit))));
    return log;
  }

  private ShardDoubts replay(RowKind damaged, KeyRange gap, List<KvCommand> log)
      throws StoreDamage {
    DamagedReplay.Gaps gaps = (namespace, kind) -> Optional.of(gap).filter(any -> kind == damaged);
    DamagedReplay replay =
        new DamagedReplay(group.states, group.rows, MoveSizes.DEFAULT, KeyListener.NONE, gaps);
    for (KvCommand command : log) {
      replay.apply(command);
    }
    replay.finish();
    return replay.doubts(SHARD);
  }

  private static boolean isNamed(ShardDoubts doubts, String key) {
    return doubts.keys().containsKey(bytes(key))
        || doubts.ranges().stream().anyMatch(range -> range.contains(bytes(key)));
  }

  private Optional<ByteString> value(String key) throws StoreDamage {
    return group.rows.get(namespace(), RowKind.DATA, bytes(key)).map(Row::value);
  }

  private Namespace namespace() {
    return group.states.namespace(SHARD);
  }

  private static KvCommand.Prepare outline() {
    List<Part.Write> deletes = KEYS.stream().map(key -> write(key, new Change.Delete())).toList();
    return prepare(1, new Part(List.of(), List.of(), deletes, List.of()));
  }

  private static KvCommand portion(int number, String key, Change change) {
    return prepare(number, new Part(List.of(), List.of(write(key, change)), List.of(), List.of()));
  }

  private static Part.Write write(String key, Change change) {
    return new Part.Write(new Part.Key(SHARD, bytes(key)), change);
  }

  private static KvCommand.Prepare prepare(int number, Part part) {
    return new KvCommand.Prepare(SHARD, SHARD + 1, ID, 1, part, number);
  }
}
