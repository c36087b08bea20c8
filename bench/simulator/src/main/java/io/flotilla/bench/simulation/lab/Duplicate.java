package io.flotilla.bench.simulation.lab;

import com.google.protobuf.ByteString;
import io.flotilla.raft.Entry;
import io.flotilla.raft.LogPosition;
import io.flotilla.shardkv.rules.command.Change;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** A retry can be in the log twice; sessions make it count once. */
final class Duplicate {
  /**
   * The result.
   *
   * @param copiesInLog how often the client's append is in the log
   * @param naive the final value without sessions
   * @param withSession the final value with sessions
   * @param sameAnswer whether the retry got the first attempt's response
   */
  record Outcome(int copiesInLog, String naive, String withSession, boolean sameAnswer) {}

  /** The result of one run. */
  private record End(int copies, String value, boolean sameAnswer) {}

  Outcome play(Story story, long seed) {
    story.part("Without sessions: the machine appends whatever the log says");
    End naive = retry(story, seed, AppendedText::new, List.of(), ByteString.copyFromUtf8("x"));
    story.because(
        "The client asked once and the value is \"%s\". The log cannot drop the second copy,"
            + " because it sees two separate commands.",
        naive.value());

    story.part("With sessions: Flotilla's state machine, the same crash");
    story.say(
        "A client opens a session and numbers its writes, as in section 8 of the paper. (Entries 2"
            + " and 3 only give the group the shard that holds the key.)");
    ByteString command = KvText.write(new Change.Append(ByteString.copyFromUtf8("x")));
    End once = retry(story, seed, KvText::new, KvText.serving(), command);
    story.because(
        "Both copies carry (session 1, write 1). The first to be applied writes the value"
            + " and, in the same step, its response; the second finds that response. The value is"
            + " \"%s\", on every replica and after every restart, since it all happens in apply.",
        once.value());
    return new Outcome(once.copies(), naive.value(), once.value(), once.sameAnswer());
  }

  private static End retry(
      Story story,
      long seed,
      Supplier<LabMachine> machines,
      List<ByteString> before,
      ByteString command) {
    LabGroup group = new LabGroup(seed, 3, machines);
    group.elect(1, () -> {});
    before.forEach(each -> group.propose(1, each));
    group.until(5_000, group::isSettled);
    group.favour(2);
    group.runMillis(205);
    LogPosition first = group.propose(1, command);
    group.until(1_000, () -> group.replica(1).answers().containsKey(first));
    String answer = group.replica(1).answers().get(first);
    story.step(
        group,
        "A client appends \"x\" to an empty value. S1 commits that as entry %d, and applies it.",
        first.index());
    group.crash(1);
    story.step(
        group, "S1 crashes before the response is sent. The client cannot know what happened.");
    group.until(5_000, () -> group.replica(2).leads());
    LogPosition second = group.propose(2, command);
    group.until(5_000, () -> group.replica(2).answers().containsKey(second));
    group.runMillis(150);
    story.step(
        group,
        "S2 leads, and it has entry %d. The client sends its append again, which becomes entry %d.",
        first.index(),
        second.index());
    LabReplica replica = group.replica(2);
    int copies = (int) replica.log().stream().map(Entry::data).filter(command::equals).count();
    boolean same = Objects.equals(replica.answers().get(second), answer);
    for (LabReplica each : group.replicas().subList(1, 3)) {
      story.say("      S%d holds \"%s\"", each.id(), each.machine().state());
    }
    return new End(copies, replica.machine().state(), same);
  }

  /** Appends and remembers nothing else. */
  private static final class AppendedText implements LabMachine {
    private final StringBuilder text = new StringBuilder();

    @Override
    public String apply(Entry command) {
      text.append(command.data().toStringUtf8());
      return "done";
    }

    @Override
    public String state() {
      return text.toString();
    }
  }
}
