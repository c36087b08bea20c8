package io.flotilla.bench.simulation.lab;

import com.google.protobuf.ByteString;
import io.flotilla.raft.LogPosition;
import io.flotilla.shardkv.rules.command.Change;
import java.util.List;

/** A write in which nothing goes wrong, message by message (5.3). */
final class OnePut {
  /**
   * The result.
   *
   * @param confirmed the followers that the leader had heard from when it could answer
   * @param atAnswer the value on each server at that moment
   * @param atEnd the same when all have applied the log
   */
  record Outcome(long confirmed, List<String> atAnswer, List<String> atEnd) {}

  Outcome play(Story story, long seed) {
    story.say(
        "Three servers hold the key k. A message takes 1 ms, and a write to a disk half of that.");
    LabGroup group = new LabGroup(seed, 3, KvText::new);
    group.elect(1, () -> {});
    KvText.serving().forEach(command -> group.propose(1, command));
    group.until(5_000, group::isSettled);
    group.runMillis(50);
    story.step(group, "S1 leads. Its first entries have only set up the store, and k is empty.");
    group.transcribe(story);
    long began = group.nowNanos();
    LogPosition put = group.propose(1, KvText.write(new Change.Put(ByteString.copyFromUtf8("x"))));
    story.step(group, "A client puts \"x\" into k. S1 appends that as entry %d.", put.index());
    story.because("S1 sends the entry at once, and writes it to its own disk at the same time.");
    LabReplica leader = group.replica(1);
    group.until(5_000, () -> leader.answers().containsKey(put));
    long confirmed =
        leader.core().probe().peers().stream().filter(peer -> peer.match() == put.index()).count();
    List<String> atAnswer = values(group);
    story.step(group, "S1 responds to the client after %.1f ms.", (group.nowNanos() - began) / 1e6);
    story.because(
        "S1 has read %d of the 2 replies. With its own disk that is a majority, so a slow follower"
            + " delays nobody. On S1, S2 and S3, k is now %s: a read from a follower would miss a"
            + " write that is already acknowledged.",
        confirmed, quoted(atAnswer));
    group.until(5_000, group::isSettled);
    story.step(group, "The followers have learnt the commit index from S1's next message.");
    story.because("On S1, S2 and S3, k is now %s.", quoted(values(group)));
    return new Outcome(confirmed, atAnswer, values(group));
  }

  private static List<String> values(LabGroup group) {
    return group.replicas().stream().map(each -> each.machine().state()).toList();
  }

  private static String quoted(List<String> values) {
    return '"' + String.join("\", \"", values) + '"';
  }
}
