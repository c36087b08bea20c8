package io.flotilla.shardkv.rules;

import static io.flotilla.shardkv.rules.TransactionGroups.stamp;

import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Stamp;
import java.util.List;

/**
 * Moves a shard to the other group, step by step. {@link MoveModel} covers late and repeated steps.
 */
final class TransactionMoves {
  /** How far a shard's move has come. */
  enum Stage {
    BEFORE,
    COPIED,
    FROZEN,
    ACTIVATED,
    OVER
  }

  private final TransactionGroups rules;

  TransactionMoves(TransactionGroups rules) {
    this.rules = rules;
  }

  /** Shard 0 begins in one group, and the others in the second. */
  private static int firstOwner(int shard) {
    return Math.min(shard, 1);
  }

  void create(TransactionWorld world, int shard) {
    List<Stamp> stamps = List.of(stamp(firstOwner(shard), shard, 1, 1));
    world.apply(rules, firstOwner(shard), new KvCommand.BeginImport(stamps, 0));
    world.apply(rules, firstOwner(shard), new KvCommand.Activate(stamps));
  }

  void advance(TransactionWorld world, int shard) {
    int from = firstOwner(shard);
    int to = 1 - from;
    Stamp source = stamp(from, shard, 2, 2);
    List<Stamp> target = List.of(stamp(to, shard, 2, 2));
    Stage stage = world.moves().get(shard);
    switch (stage) {
      case BEFORE -> {
        world.apply(rules, to, new KvCommand.BeginImport(target, from + 1));
        world.apply(rules, from, new KvCommand.BeginExport(source, to + 1, 1));
      }
      case COPIED -> world.apply(rules, from, new KvCommand.Freeze(source));
      case FROZEN -> world.apply(rules, to, new KvCommand.Activate(target));
      case ACTIVATED -> world.apply(rules, from, new KvCommand.Release(source, to + 1));
      case OVER -> {
        return;
      }
    }
    if (stage.compareTo(Stage.FROZEN) < 0) {
      world.groups().set(to, rules.copy(world.groups().get(from), world.groups().get(to), shard));
    }
    world.moves().set(shard, Stage.values()[stage.ordinal() + 1]);
  }

  void abort(TransactionWorld world, int shard) {
    if (world.moves().get(shard) == Stage.FROZEN) {
      int from = firstOwner(shard);
      world.apply(rules, from, new KvCommand.End(stamp(from, shard, 2, 3)));
      world.apply(rules, 1 - from, new KvCommand.Drop(stamp(1 - from, shard, 2, 3)));
      world.moves().set(shard, Stage.OVER);
    }
  }

  /** Completes a move that has begun. */
  void finish(TransactionWorld world, int shard) {
    while (world.moves().get(shard) != Stage.BEFORE && world.moves().get(shard) != Stage.OVER) {
      advance(world, shard);
    }
  }
}
