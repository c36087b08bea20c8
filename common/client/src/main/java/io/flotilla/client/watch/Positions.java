package io.flotilla.client.watch;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.PollResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** How far a watch has delivered each of its consecutive shards. Owned by the loop. */
final class Positions {
  private final int shardCount;
  private final int firstShard;
  private final long[] positions;
  private final int[] eras;
  private WatchToken token;

  /** The last version to deliver, for each shard. */
  private Optional<IntToLongFunction> limits = Optional.empty();

  /** The versions that somebody waits for, in the order of {@link #positions}; often empty. */
  private long[] goals = {};

  Positions(String cluster, int shardCount, int firstShard, long[] positions, int[] eras) {
    this.shardCount = shardCount;
    this.firstShard = firstShard;
    this.positions = positions;
    this.eras = eras;
    this.token = WatchToken.of(cluster, firstShard, positions, eras);
  }

  long of(int shard) {
    return positions[shard - firstShard];
  }

  int eraOf(int shard) {
    return eras[shard - firstShard];
  }

  WatchToken token() {
    return token;
  }

  void limit(Optional<IntToLongFunction> newLimits) {
    limits = newLimits;
  }

  boolean isLimited() {
    return limits.isPresent();
  }

  /** Makes the shards urgent until they have reached {@code goal}, the token of a scan. */
  void aimAt(WatchToken goal) {
    if (token.isOfClusterOf(goal)) {
      goals = Arrays.copyOf(goals, positions.length);
      Arrays.setAll(goals, at -> Math.max(goals[at], goal.positionOf(firstShard + at)));
    }
  }

  /** Whether one of {@code shards} is known to have a later version, which somebody waits for. */
  boolean isUrgent(List<Integer> shards) {
    return isLimited()
        || (goals.length > 0
            && shards.stream().anyMatch(shard -> of(shard) < goals[shard - firstShard]));
  }

  boolean isAtLimit(int shard) {
    return limits.isPresent() && of(shard) >= limits.get().applyAsLong(shard);
  }

  boolean areAllAtLimits() {
    return IntStream.range(firstShard, firstShard + positions.length).allMatch(this::isAtLimit);
  }

  /** The response to a poll of {@code shards}, without what lies beyond the limits. */
  PollResponse clip(List<Integer> shards, PollResponse response) {
    if (limits.isEmpty()) {
      return response;
    }
    IntToLongFunction limit = limits.get();
    PollResponse.Builder clipped = response.toBuilder().clearChanges().clearEras();
    response.getErasList().stream()
        .filter(mark -> mark.getVersion() <= limit.applyAsLong(mark.getShard()))
        .forEach(clipped::addEras);
    for (KeyEvent event : response.getChangesList()) {
      // SAFETY feed-stops-at-its-cut: a later change may be half of a transaction
      if (event.getVersion() <= limit.applyAsLong(KeySlot.shard(event.getKey(), shardCount))) {
        clipped.addChanges(event);
      }
    }
    for (int i = 0; i < response.getPositionsCount(); i++) {
      clipped.setPositions(i, Math.min(response.getPositions(i), limit.applyAsLong(shards.get(i))));
    }
    return clipped.build();
  }

  /** Whether the response to a poll of {@code shards} moves any of them. */
  boolean isAdvancedBy(List<Integer> shards, PollResponse response) {
    return IntStream.range(0, response.getPositionsCount())
        .anyMatch(i -> response.getPositions(i) > of(shards.get(i)));
  }

  /** Moves past a response, and returns its changes. */
  List<KeyChange> advance(List<Integer> shards, PollResponse response) {
    EraMarks marks = new EraMarks(response.getErasList());
    List<KeyChange> changes = new ArrayList<>(response.getChangesCount());
    for (KeyEvent event : response.getChangesList()) {
      // SAFETY token-of-each-change: a watch may resume from the middle of a response
      raise(KeySlot.shard(event.getKey(), shardCount), event.getVersion(), marks);
      changes.add(KeyChange.of(event, token));
    }
    for (int i = 0; i < response.getPositionsCount(); i++) {
      raise(shards.get(i), response.getPositions(i), marks);
    }
    return changes;
  }

  private void raise(int shard, long position, EraMarks marks) {
    int era = marks.at(shard, position, eraOf(shard));
    // A bare version, or a token of release 0.4.0, learns its era without moving.
    if (position > of(shard) || (position == of(shard) && era != eraOf(shard))) {
      eras[shard - firstShard] = era;
      positions[shard - firstShard] = position;
      token = token.with(shard, position, era);
    }
  }
}
