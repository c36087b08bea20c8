package io.flotilla.raft.fitness;

import static io.flotilla.raft.fitness.Fitness.Verdict.BROKEN;
import static io.flotilla.raft.fitness.Fitness.Verdict.FIT;
import static io.flotilla.raft.fitness.Fitness.Verdict.IMPAIRED;
import static io.flotilla.raft.fitness.Fitness.Verdict.UNSTABLE;
import static io.flotilla.raft.fitness.HealthLine.Gravity.CRITICAL;
import static io.flotilla.raft.fitness.HealthLine.Gravity.NOTE;
import static io.flotilla.raft.fitness.HealthLine.Gravity.SPREADING;
import static io.flotilla.raft.fitness.HealthLine.Gravity.WARNING;

import com.google.errorprone.annotations.Immutable;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.raft.fitness.Fitness.Verdict;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The table of what can be wrong with a node that responds. Pure.
 *
 * <p>A node only measures, and puts the results into its {@link NodeHealth}. This table turns them
 * into a list of conditions, and says what each one means. Health checks, the admin page, events,
 * gauges, drills, {@code may-stop} and placement all read it, so none of them can overlook a
 * condition, or judge it differently.
 *
 * <p>The constructor explains the columns. All texts but the phrase are formats, whose arguments
 * are "node N" and then the details. Health checks list the conditions in this order.
 */
public enum Condition {
  DAMAGED(
      node -> when(node.getDamagedRecently()),
      "has found a damaged log or checkpoint",
      FIT,
      HealthLine.of(
              SPREADING,
              "a log or a checkpoint was found damaged in the last hour on %s",
              Advice.CHECK_DISK)
          .onSeveral(
              "disks rarely fail together, so empty none of them; look for a common cause in"
                  + " node.log, and take a backup when all groups serve"),
      Signals.NONE.withGauge("flotilla_node_damaged_recently")),

  EARLIER_DAMAGE(
      node -> when(node.getDamages() > 0 && !node.getDamagedRecently()),
      "has found damage earlier",
      FIT,
      HealthLine.of(
              NOTE,
              "%s has found damage since its start, but not in the last hour",
              Advice.CHECK_DISK)
          .latent(),
      Signals.NONE),

  FAILING_REPLICAS(
      node -> when(node.getReplicasFailing()),
      "has a replica that has failed",
      FIT,
      HealthLine.of(
          SPREADING,
          "a replica has failed or could not be opened in the last five minutes on %s",
          "node.log gives the cause, and the replicas open by themselves once it is gone; their"
              + " files are kept, so do not empty a disk or force a recovery"),
      Signals.NONE),

  FAILING_CHECKPOINTS(
      node -> when(node.getFitness().getCheckpointsFailing()),
      "cannot write checkpoints",
      IMPAIRED,
      HealthLine.of(
          SPREADING,
          "checkpoints cannot be written on %s",
          "flotilla ctl compact --wait reports the cause; if it hangs too, check the disk"),
      Signals.NONE),

  CRASHES(
      node ->
          when(
              node.getFitness().getUnplannedRestarts() >= Fitness.RESTARTS_UNSTABLE,
              node.getFitness().getUnplannedRestarts(),
              node.getFitness().getStableInMs() / 1_000 + 1),
      "keeps crashing",
      UNSTABLE,
      HealthLine.of(
          WARNING,
          "%s keeps crashing: %d unplanned restarts",
          "look for the cause in node.log and in the kernel's log; it leads again if it stays up"
              + " for another %3$d s"),
      Signals.NONE.withGauge("flotilla_node_unstable")),

  NOT_READY(
      node -> said(node.getNotReady()),
      "is not ready",
      FIT,
      HealthLine.of(WARNING, "%s is not ready: %s", "flotilla ctl events --all"),
      Signals.NONE),

  FULL_DISK(
      node -> when(node.getDiskFull()),
      "has a full disk",
      BROKEN,
      HealthLine.of(CRITICAL, "the disk of %s is full", Advice.MAKE_ROOM)
          .unless(node -> refusesWrites(node) || !node.getNoSpace().isEmpty()),
      Signals.events(
          "DISK",
          "the disk of %s is full: the node takes no writes",
          "the disk of %s has free space again")),

  REFUSING_DISK(
      node -> when(refusesWrites(node), node.getDiskAvailableBytes() >> 20),
      "has a disk that refuses writes",
      FIT,
      HealthLine.of(
          CRITICAL,
          "the disk of %s refuses writes, although %d MiB are free",
          "check its inodes with df -i, and the quotas of its file system"),
      Signals.NONE),

  NO_SPACE(
      node -> said(node.getNoSpace()),
      "has no space left",
      FIT,
      HealthLine.of(CRITICAL, "%2$s", Advice.MAKE_ROOM).unless(Condition::refusesWrites),
      Signals.events(
              "DISK",
              "%2$s; delete data, add a node or free space there",
              "the disk of %s has enough space again")
          .withGauge("flotilla_disk_above_quota")),

  LITTLE_SPACE(
      node -> when(freePercent(node) < 15, freePercent(node)),
      "has little space left",
      FIT,
      HealthLine.of(WARNING, "the disk of %s has only %d%% of its space left", Advice.MAKE_ROOM)
          .unless(node -> node.getDiskFull() || !node.getNoSpace().isEmpty())
          .latent(),
      Signals.NONE),

  NO_SPACE_FOR_SNAPSHOT(
      node -> said(stall(node)),
      "has no space for a snapshot",
      FIT,
      HealthLine.of(WARNING, "%2$s", Advice.MAKE_ROOM),
      Signals.events("DISK", "%2$s", "no replica of %s waits for space any more")),

  CLOCK_JUMP(
      node -> when(node.getClockStepMs() > 0, node.getClockStepMs() / 1_000),
      "has a clock that has jumped ahead",
      FIT,
      HealthLine.of(WARNING, "the clock of %s has jumped ahead by %d s", Advice.SET_CLOCK),
      Signals.NONE),

  CLOCK_BEHIND(
      node -> when(node.getTimeAheadMs() > 0, node.getTimeAheadMs() / 1_000),
      "has a clock that is behind",
      FIT,
      HealthLine.of(
          WARNING, "a shard's time is %2$d s ahead of the clock of %1$s", Advice.SET_CLOCK),
      Signals.NONE),

  STALLED_LOG(
      node -> when(node.getFitness().getLogStalled()),
      "has a disk that hangs or crawls",
      IMPAIRED,
      HealthLine.of(
              WARNING,
              "%s has a disk that hangs or crawls",
              "check the disk and the kernel's log, or write less")
          .orDrain(),
      Signals.NONE),

  SLOW_DISK(
      node -> when(node.getDiskSlow(), node.getSlowMs(), node.getSlowPeersMs()),
      "has a slow disk",
      FIT,
      HealthLine.of(WARNING, "the disk of %s is slow", "check the disk")
          .orDrain()
          .unless(STALLED_LOG::isIn),
      Signals.events(
              "DISK",
              "the disk of %s is slow: log writes wait %d ms, and %d ms on its peers",
              "the disk of %s is no longer slow")
          .withGauge("flotilla_node_slow", "DISK")),

  SLOW_LINK(
      node -> when(node.getLinkSlow(), node.getSlowMs(), node.getSlowPeersMs()),
      "has a slow link",
      FIT,
      HealthLine.of(
              WARNING,
              "the link of %s is slow",
              "check its network and its processor, give a distant node its own node.zone")
          .orDrain(),
      Signals.events(
              "LINK",
              "the link of %s is slow: round trips wait %d ms, and %d ms on its peers",
              "the link of %s is no longer slow")
          .withGauge("flotilla_node_slow", "LINK")),

  /** A health check takes the word of the peers instead, which also say who does not reach it. */
  CLOSED_PORT(
      node -> when(node.getFitness().getPortClosed()),
      "has a client port that no other node reaches",
      IMPAIRED,
      HealthLine.NONE,
      Signals.NONE),

  FULL_PORT(
      node -> said(node.getPortFull()),
      "refuses new clients",
      FIT,
      HealthLine.of(
              WARNING,
              "%s: %s",
              "close unused connections, or give the node more heap and open files; on the Redis"
                  + " API, use CLIENT LIST, CLIENT KILL IDLE 60 and the setting redis.idle-timeout")
          .latent(),
      Signals.NONE),

  /** On several nodes, a power loss could end a majority for good. */
  START_FAULT(
      node -> said(node.getStartFault()),
      "may not be able to start again",
      FIT,
      HealthLine.of(
              SPREADING,
              "%s may not be able to start again: %s",
              "stop no node; correct its TLS files, or if its data directory has lost files, take a"
                  + " backup and replace its disk")
          .latent(),
      Signals.events(
              "NODE", "%s may not be able to start again: %s", "the files of %s are in order again")
          .forEachCause()
          .withGauge("flotilla_node_start_fault"));

  /** Fitness is asked far more often than health, and only about these. */
  private static final List<Condition> UNFIT =
      Stream.of(values()).filter(each -> each.verdict != FIT).toList();

  private final Finder finder;
  private final String phrase;
  private final Verdict verdict;
  private final HealthLine line;
  private final Signals signals;

  /**
   * @param finder whether a report shows the condition, and the details for its texts
   * @param phrase continues a sentence that begins with the node, for {@code may-stop} and drills
   * @param verdict its effect on the node's voters. The controller gets only {@code FitnessReport}
   *     and {@code disk_full}, so a row that is not {@code FIT} may read nothing else.
   */
  Condition(Finder finder, String phrase, Verdict verdict, HealthLine line, Signals signals) {
    this.finder = finder;
    this.phrase = phrase;
    this.verdict = verdict;
    this.line = line;
    this.signals = signals;
  }

  /** The conditions that a health check lists for a node. */
  public static List<Condition> of(NodeHealth node) {
    return Stream.of(values()).filter(each -> each.isListedFor(node)).toList();
  }

  /** The conditions that make a node unfit, although its voters still count. */
  public static Set<Condition> faultsOf(NodeHealth node) {
    Set<Condition> faults = EnumSet.noneOf(Condition.class);
    for (Condition each : UNFIT) {
      if (each.verdict.works() && each.isIn(node)) {
        faults.add(each);
      }
    }
    return faults;
  }

  /** What the conditions of a node make of all its voters. */
  static Verdict verdictOf(NodeHealth node) {
    Verdict worst = FIT;
    for (Condition each : UNFIT) {
      if (each.verdict.compareTo(worst) > 0 && each.isIn(node)) {
        worst = each.verdict;
      }
    }
    return worst;
  }

  public boolean isIn(NodeHealth node) {
    return finder.find(node).isPresent();
  }

  public boolean isListedFor(NodeHealth node) {
    return isIn(node) && !line.leftOut().holds(node);
  }

  /** Empty if the node does not have the condition. */
  public List<?> details(NodeHealth node) {
    return finder.find(node).orElse(List.of());
  }

  /** Fills one of this row's texts in. */
  public String fill(String format, NodeHealth node) {
    Stream<?> arguments =
        Stream.concat(Stream.of("node " + node.getNode()), details(node).stream());
    return String.format(Locale.ROOT, format, arguments.toArray());
  }

  public String phrase() {
    return phrase;
  }

  public HealthLine line() {
    return line;
  }

  public Signals signals() {
    return signals;
  }

  private static Optional<List<?>> when(boolean isSo, Object... details) {
    return isSo ? Optional.of(List.of(details)) : Optional.empty();
  }

  private static Optional<List<?>> said(String words) {
    return when(!words.isEmpty(), words);
  }

  private static boolean refusesWrites(NodeHealth node) {
    return node.getDiskFull() && node.getHeadroomBytes() > 0;
  }

  private static long freePercent(NodeHealth node) {
    long size = node.getDiskSizeBytes();
    return size == 0 ? 100 : 100 * node.getDiskAvailableBytes() / size;
  }

  private static String stall(NodeHealth node) {
    return node.getReplicasList().stream()
        .map(ReplicaStatus::getStalled)
        .filter(words -> !words.isEmpty())
        .findFirst()
        .orElse("");
  }

  @Immutable
  private interface Finder {
    Optional<List<?>> find(NodeHealth node);
  }

  /** The remedies of several rows. */
  private static final class Advice {
    static final String MAKE_ROOM =
        "grow the volume, add a node, or delete data that you find with: flotilla ctl usage";
    static final String CHECK_DISK =
        "node.log gives the file; run flotilla ctl verify --wait, and check or replace the disk";
    static final String SET_CLOCK = "correct the clock; timedatectl shows whether NTP works";
  }
}
