package io.flotilla.bench.simulation.lab;

import java.util.List;

/** S1: 3; S2: 3 3; S3: 3 3. A lost packet is enough. */
final class LogsA {
  /**
   * The result.
   *
   * @param tails the logs from index 10 on after the loss, S1 first
   * @param committedWithout whether entry 11 was committed although S1 lacked it
   * @param repaired S1's final log from index 10 on
   */
  record Outcome(List<List<Long>> tails, boolean committedWithout, List<Long> repaired) {}

  Outcome play(Story story, long seed) {
    story.say("Can three logs look like this? The columns are indexes, and the cells are terms.");
    story.table(
        List.of("", "10", "11"),
        List.of(List.of("S1", "3", "."), List.of("S2", "3", "3"), List.of("S3", "3", "3")));
    LabGroup group = TermThree.begin(seed);
    story.gap();
    story.step(
        group, "Terms 1 and 2 are over. S3 leads term 3, and all servers have entries 1 to 9.");
    group.propose(3, "a");
    group.runMillis(250);
    story.step(group, "S3 appends entry 10 and sends it to both.");
    group.loses(TermThree.appendsLostTo(1));
    group.propose(3, "b");
    group.runMillis(20);
    List<List<Long>> tails = LogTails.from(group, 10);
    story.step(group, "S3 appends entry 11; the packet to S1 is lost.");
    boolean committed = group.replica(3).status().commitIndex() == 11;
    story.because(
        "POSSIBLE. And entry 11 is committed already: S2 and S3 have it on disk, which is a"
            + " majority. S1 is merely late.");
    group.runMillis(300);
    group.loses(MessageLoss.NONE);
    group.until(5_000, () -> group.replica(1).status().last().index() == 11);
    group.runMillis(150);
    story.step(
        group,
        "Heartbeats still pass. S3 sees that S1 responds but has not acknowledged entry 11,"
            + " asks it where its log ends, and sends what is missing.");
    story.because(
        "The leader never overwrites its own log; it makes the followers' logs match. S1 learns"
            + " that 11 is committed from a later message.");
    return new Outcome(tails, committed, LogTails.of(group, 1, 10));
  }
}
