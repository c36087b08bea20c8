package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies one step of a range delete. Each key that it removes is a change like that of a plain
 * delete. Pure over states and rows.
 */
final class RangeRules {
  private final ShardStates states;
  private final KeyRules keys;
  private final ReapRules reaping;
  private final TransactionRows locks;
  private final ReservationRows reservations;
  private final ClientRules client;

  RangeRules(
      ShardStates states,
      KeyRules keys,
      ReapRules reaping,
      TransactionRows locks,
      ReservationRows reservations,
      ClientRules client) {
    this.reservations = reservations;
    this.states = states;
    this.keys = keys;
    this.reaping = reaping;
    this.locks = locks;
    this.client = client;
  }

  KvResult apply(KvCommand.DeleteRange step) throws StoreDamage {
    Walk walk = new Walk();
    KvResult result = client.apply(step.shard(), step.id(), step, walk, true);
    return result instanceof KvResult.Answered answered
        ? new KvResult.Stepped(answered.answer(), walk.next)
        : result;
  }

  /** The execution of a step whose id is new. */
  private final class Walk implements ClientRules.Effect<KvCommand.DeleteRange> {
    /** The first key that the step has not looked at; empty if there is none. */
    private ByteString next = ByteString.EMPTY;

    @Override
    public KvResult execute(KvCommand.DeleteRange step) throws StoreDamage {
      int shard = step.shard();
      Optional<Answer.Kind> reserved = reservations.obstacle(shard);
      // SAFETY reserved-shards-refuse-range-deletes: the copy would differ from its source
      if (reserved.isPresent()) {
        return new KvResult.Answered(Answer.of(reserved.get()));
      }
      // SAFETY range-deletes-respect-locks: a transaction has voted on a key of this range
      if (!locks.index().blocking(step.claim()).isEmpty()) {
        return new KvResult.Locked();
      }
      List<KeyHead> found = keys.first(shard, step.range(), step.rowsMax() + 1);
      if (found.size() > step.rowsMax()) {
        next = after(step.range(), found.get(step.rowsMax()));
        found = found.subList(0, step.rowsMax());
      }
      long before = counter(shard);
      // SAFETY range-deletes-find-no-due-key: the count would include keys that no read can see
      if (!reaping.clear(shard, found)) {
        return new KvResult.NeedsTime();
      }
      if (counter(shard) != before) {
        KeyRange seen = next.isEmpty() ? step.range() : step.range().below(next);
        found = keys.first(shard, seen, step.rowsMax());
      }
      return new KvResult.Answered(remove(step, found));
    }

    private Answer remove(KvCommand.DeleteRange step, List<KeyHead> found) throws StoreDamage {
      List<KeyHead> old = new ArrayList<>(found);
      // The heads of these pages may lie outside the range.
      old.removeIf(RangeRules::isPage);
      int selected = old.size();
      // SAFETY late-steps-spare-new-keys: the caller may have given up before the key was written
      old.removeIf(each -> each.head().writtenVersion() > step.ceiling());
      // SAFETY small-ranges-go-at-once: a key that stays may depend on one that would go
      if (step.ifUnchanged() && old.size() < selected) {
        return new Answer(Answer.Kind.RANGE_CHANGED, counter(step.shard()));
      }
      for (KeyHead each : old) {
        keys.remove(step.shard(), each);
      }
      return new Answer(
          next.isEmpty() ? Answer.Kind.RANGE_ENDED : Answer.Kind.RANGE_GOES_ON, old.size());
    }
  }

  /** Where a step goes on that has not looked at {@code unseen}; empty if nothing is left. */
  private static ByteString after(KeyRange range, KeyHead unseen) {
    if (!isPage(unseen)) {
      return unseen.key();
    }
    return range.isBelowEnd(PageKey.END) ? PageKey.END : ByteString.EMPTY;
  }

  /** It asks for the type too, so that the rule stays the same for all rows of older levels. */
  private static boolean isPage(KeyHead row) {
    return row.head().lifetime().isCollection() && PageKey.is(row.key());
  }

  private long counter(int shard) {
    return states.get(shard).tally().counter();
  }
}
