package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One state of {@link TransactionModel}. A step changes a {@link #copy}.
 *
 * @param groups the states of the two groups
 * @param sent the commands that may arrive at either group, at any time and repeatedly
 * @param acknowledged the resolves that an owner has answered
 * @param moves the stage of each shard's move
 * @param truth a single copy of the keys, changed at each decision
 * @param votes what each client has heard, by shard
 * @param outcomes the first answer to each session's operation
 * @param looks what the reader without locks has seen so far
 * @param visits what the attempt at a cut knows of each group
 * @param moments the values of {@code truth} since the reader's first look, or the request of a cut
 */
record TransactionWorld(
    List<Integer> groups,
    BitSet sent,
    BitSet acknowledged,
    List<TransactionMoves.Stage> moves,
    List<String> truth,
    List<Map<Integer, KvResult.Prepared>> votes,
    Map<Long, KvResult> outcomes,
    List<PartRules.Look> looks,
    List<TransactionCuts.Visit> visits,
    List<List<String>> moments) {
  static final int SHARDS = 3;

  static TransactionWorld empty(List<Integer> groups, int clients) {
    return new TransactionWorld(
            groups,
            new BitSet(),
            new BitSet(),
            Collections.nCopies(SHARDS, TransactionMoves.Stage.BEFORE),
            Collections.nCopies(SHARDS, ""),
            Collections.nCopies(clients, Map.of()),
            Map.of(),
            List.of(),
            Collections.nCopies(groups.size(), TransactionCuts.Visit.NONE),
            List.of())
        .copy();
  }

  TransactionWorld copy() {
    return new TransactionWorld(
        new ArrayList<>(groups),
        (BitSet) sent.clone(),
        (BitSet) acknowledged.clone(),
        new ArrayList<>(moves),
        new ArrayList<>(truth),
        new ArrayList<>(votes),
        new TreeMap<>(outcomes),
        new ArrayList<>(looks),
        new ArrayList<>(visits),
        new ArrayList<>(moments));
  }

  /** Applies a command in one group. */
  KvResult apply(TransactionGroups rules, int group, KvCommand command) {
    TransactionGroups.Applied applied = rules.apply(groups.get(group), command);
    groups.set(group, applied.after());
    return applied.result();
  }

  void hear(int client, int shard, KvResult.Prepared vote) {
    Map<Integer, KvResult.Prepared> heard = new TreeMap<>(votes.get(client));
    heard.put(shard, vote);
    votes.set(client, heard);
  }

  /** An operation takes effect now. */
  void commit(TransactionScript script) {
    Collections.copy(truth, script.appliedTo(truth));
    if (!moments.isEmpty()) {
      moments.add(List.copyOf(truth));
    }
  }
}
