package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * One transaction of the model, and its meaning on a single copy of the keys. In that copy, the
 * empty text is an absent key.
 *
 * @param prepared the shards that the client locks; the others go with the decide
 */
record TransactionScript(OpId id, Part whole, int home, List<Integer> prepared) {
  /**
   * Parses words of a sign and a shard. {@code ?} requires the key to be absent; {@code +} appends
   * to it and {@code -} deletes it if all compares hold; {@code !} appends otherwise; {@code r}
   * reads it; {@code p} prepares the shard.
   */
  static TransactionScript parse(int client, String words) {
    Part whole =
        new Part(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    List<Integer> prepared = new ArrayList<>();
    int home = 0;
    for (String word : words.split(" ")) {
      Part.Key key = TransactionGroups.key(word.charAt(1) - '0');
      Change append = new Change.Append(ByteString.copyFromUtf8(word.substring(0, 1) + client));
      switch (word.charAt(0)) {
        case '?' -> whole.compares().add(new Part.HasVersion(key, 0));
        case '+' -> whole.then().add(new Part.Write(key, append));
        case '-' -> whole.then().add(new Part.Write(key, new Change.Delete()));
        case '!' -> whole.otherwise().add(new Part.Write(key, append));
        case 'r' -> whole.reads().add(key);
        case 'p' -> prepared.add(key.shard());
        default -> throw new IllegalArgumentException(word);
      }
      home = Math.max(home, key.shard());
    }
    return new TransactionScript(
        new OpId(1L << OpId.OFFSET_BITS | client, 1, 1), whole, home, prepared);
  }

  KvCommand.Prepare prepare(int shard) {
    return new KvCommand.Prepare(shard, home, id, 1, in(each -> each == shard));
  }

  Part atHome() {
    return in(shard -> !prepared.contains(shard));
  }

  Branch branchOn(List<String> copy) {
    return whole.compares().stream().allMatch(compare -> copy.get(compare.key().shard()).isEmpty())
        ? Branch.THEN
        : Branch.OTHERWISE;
  }

  List<String> appliedTo(List<String> copy) {
    List<String> after = new ArrayList<>(copy);
    for (Part.Write write : branchOn(copy) == Branch.THEN ? whole.then() : whole.otherwise()) {
      int shard = write.key().shard();
      after.set(
          shard,
          write.change() instanceof Change.Append append
              ? after.get(shard) + append.value().toStringUtf8()
              : "");
    }
    return after;
  }

  private Part in(IntPredicate shards) {
    return new Part(
        whole.compares().stream().filter(each -> shards.test(each.key().shard())).toList(),
        whole.then().stream().filter(each -> shards.test(each.key().shard())).toList(),
        whole.otherwise().stream().filter(each -> shards.test(each.key().shard())).toList(),
        whole.reads().stream().filter(each -> shards.test(each.shard())).toList());
  }
}
