package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.OpId;
import java.util.List;

/**
 * The bounds of a model run.
 *
 * @param moves the maximum number of sequential moves
 * @param changes the operations of one session, in sequence order
 * @param keys the number of keys that they change in turn, at most 2
 * @param remembered the maximum number of changes that a source tracks
 * @param attempts the maximum number of attempts per operation
 * @param blocks how often expireBefore rises; the session belongs to the last block to expire
 * @param isNew whether the shard starts without an owner
 * @param leaves whether one group may leave and rejoin once
 * @param givesUp whether the client may stop waiting at any time
 * @param mutant the broken rule
 * @param healEvery one in this many states is checked for recovery
 */
record ModelConfig(
    int moves,
    List<Change> changes,
    int keys,
    int remembered,
    int attempts,
    int blocks,
    boolean isNew,
    boolean leaves,
    boolean givesUp,
    Mutant mutant,
    int healEvery) {
  static final Change APPEND = new Change.Append(ByteString.copyFromUtf8("x"));
  static final Change DELETE = new Change.Delete();

  static ModelConfig of(int moves, Change... changes) {
    return new ModelConfig(
        moves, List.of(changes), 1, 100, 2, 0, false, false, true, Mutant.NONE, 1);
  }

  ModelConfig attempts(int most) {
    return new ModelConfig(
        moves, changes, keys, remembered, most, blocks, isNew, leaves, givesUp, mutant, healEvery);
  }

  ModelConfig ofKeys(int count) {
    return new ModelConfig(
        moves,
        changes,
        count,
        remembered,
        attempts,
        blocks,
        isNew,
        leaves,
        givesUp,
        mutant,
        healEvery);
  }

  ModelConfig remembering(int most) {
    return new ModelConfig(
        moves, changes, keys, most, attempts, blocks, isNew, leaves, givesUp, mutant, healEvery);
  }

  ModelConfig expiring(int most) {
    return new ModelConfig(
        moves,
        changes,
        keys,
        remembered,
        attempts,
        most,
        isNew,
        leaves,
        givesUp,
        mutant,
        healEvery);
  }

  ModelConfig fromNone() {
    return new ModelConfig(
        moves,
        changes,
        keys,
        remembered,
        attempts,
        blocks,
        true,
        leaves,
        givesUp,
        mutant,
        healEvery);
  }

  ModelConfig leaving() {
    return new ModelConfig(
        moves,
        changes,
        keys,
        remembered,
        attempts,
        blocks,
        isNew,
        true,
        givesUp,
        mutant,
        healEvery);
  }

  ModelConfig patient() {
    return new ModelConfig(
        moves,
        changes,
        keys,
        remembered,
        attempts,
        blocks,
        isNew,
        leaves,
        false,
        mutant,
        healEvery);
  }

  ModelConfig breaking(Mutant rule) {
    return new ModelConfig(
        moves,
        changes,
        keys,
        remembered,
        attempts,
        blocks,
        isNew,
        leaves,
        givesUp,
        rule,
        healEvery);
  }

  ModelConfig healingEvery(int nth) {
    return new ModelConfig(
        moves, changes, keys, remembered, attempts, blocks, isNew, leaves, givesUp, mutant, nth);
  }

  MoveSizes sizes() {
    return new MoveSizes(MoveSizes.DEFAULT.pieceBytes(), 50L * remembered);
  }

  /** Number of the key that an operation changes. */
  int key(int op) {
    return op % keys;
  }

  /** The number of move ids. If the shard starts with an owner, the first move assigned it. */
  int moveIds() {
    return moves + (isNew ? 0 : 1);
  }

  /** The id of the first move whose interleavings are searched. */
  int firstMove() {
    return isNew ? 1 : 2;
  }

  long session() {
    return (long) Math.max(1, blocks) << OpId.OFFSET_BITS | 1;
  }
}
