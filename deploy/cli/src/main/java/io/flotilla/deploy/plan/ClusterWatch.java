package io.flotilla.deploy.plan;

import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.health.Problem;
import io.flotilla.deploy.plan.Survey.Finding;
import io.flotilla.deploy.plan.Survey.Kind;
import io.flotilla.deploy.plan.Survey.ProcessRun;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Faults;
import io.flotilla.sim.plan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Compares the cluster with what the plan has done to it: before the first step, after each step
 * and at the end. One thread at a time.
 *
 * <p>Clients do not notice a dead node while its groups keep their majority, so only the cluster
 * can tell. But it cannot simply be required to be healthy after each step. An election follows
 * every kill, and waiting for it would change the plan's timing. And a {@code run} step may stop a
 * node that a later one starts. So a step fails only for what nothing can explain: a node that has
 * gone silent or restarted before any {@code run} step, or has crashed while no command was
 * running. All else must be over at the end.
 */
final class ClusterWatch {
  /** A busy node responds within this time. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

  /** A command may return before the node that it restarts is back. Clients retry for so long. */
  private static final Duration OUTAGE_MAX = Duration.ofSeconds(10);

  /** How long a finding may last at the end. */
  private static final Duration SETTLING_MAX = Duration.ofSeconds(60);

  /** How long a finding may last at the end of a drill that has failed anyway. */
  private static final Duration SETTLING_AFTER_FAILURE_MAX = Duration.ofSeconds(5);

  /** The last step's effect may not show at once, and has not cost the clients anything yet. */
  private static final Duration NOTICE = Duration.ofSeconds(3);

  private static final long POLL_MILLIS = 200;
  private static final long HEALTH_POLL_MILLIS = 2_000;
  private static final int FINDINGS_SHOWN_MAX = 4;
  private static final Pattern AMOUNT = Pattern.compile("[0-9.]+(%| (s|min|h|days?|MiB)\\b)");

  private final ClusterProbe cluster;
  private final Ctl ctl;
  private final Faults faults;
  private final DrillScript.PlanLog log;
  private final boolean allowsOutage;

  /** The findings that every survey has had since before the first step. */
  private final Set<Finding> inherited = new LinkedHashSet<>();

  /** The other present findings, and the step after which each has appeared. */
  private final Map<Finding, String> since = new LinkedHashMap<>();

  private final Map<Integer, ProcessRun> runs = new TreeMap<>();

  /** The nodes whose process a step has ended, and whose next one has not been seen yet. */
  private final Set<Integer> ended = new TreeSet<>();

  /** The unplanned restarts of each node, as last seen since the last command. */
  private final Map<Integer, Integer> crashes = new TreeMap<>();

  private final Set<String> said = new TreeSet<>();
  private List<String> earlierHealth = List.of();

  /** What the cluster had at first, less what steps have asked it to give up. */
  private Optional<Reserves> reserves = Optional.empty();

  private boolean hasRunCommand;
  private boolean hasLostMajority;
  private boolean mayLoseTolerance;

  ClusterWatch(
      ClusterProbe cluster, Ctl ctl, Faults faults, DrillScript.PlanLog log, boolean allowsOutage) {
    this.cluster = cluster;
    this.ctl = ctl;
    this.faults = faults;
    this.log = log;
    this.allowsOutage = allowsOutage;
  }

  void begin() {
    earlierHealth = ctl.healthProblems();
    Survey first = cluster.survey(faults);
    inherited.addAll(first.findings(faults));
    runs.putAll(first.runs());
    crashes.putAll(first.crashes());
    for (String text : earlierHealth.isEmpty() ? texts(inherited) : earlierHealth) {
      log.notes().accept("before the drill: " + text);
    }
    reserves = Optional.of(cluster.reserves());
  }

  /** A step is about to end the process of this node. */
  void expectEnd(int process) {
    ended.addAll(cluster.nodesOf(process));
  }

  /** A step is about to begin. */
  void expect(Step step) {
    reserves = reserves.map(kept -> kept.after(step.action(), cluster::nodesOf));
    mayLoseTolerance |= step.action() instanceof Action.Drain drain && drain.losesTolerance();
    if (step.action() instanceof Action.Run) {
      hasRunCommand = true;
      // The command may kill any node.
      crashes.clear();
    }
  }

  /** Fails the step if the cluster has changed in a way that no step explains. */
  void after(Step step) {
    String label = step.place() + " '" + step.name() + "'";
    Survey now = cluster.survey(faults);
    if (!hasRunCommand) {
      now = await(now, SILENCE_MAX, survey -> findings(survey, Kind.SILENCE).isEmpty());
      require(texts(findings(now, Kind.SILENCE)), ", although no step has stopped it");
    }
    if (!allowsOutage && !hasLostMajority) {
      now = await(now, OUTAGE_MAX, this::isMajorityDecided);
    }
    for (int node : faults.frozen()) {
      if (now.responds(node)) {
        warn("node " + node + " responds after " + label + ", although no step has thawed it");
      }
    }
    record(now, "after " + label);
    checkMajority(now, step);
    require(survivors(now), " still runs the process that a step should have ended");
    checkRestarts(now, "after " + label);
  }

  /**
   * Waits until only the plan's own faults are left.
   *
   * @param isWhole whether all steps have passed
   * @return whether the cluster has got there
   */
  boolean end(boolean isWhole) {
    if (isWhole && (hasRunCommand || !faults.isEmpty())) {
      Await.pause(NOTICE.toMillis());
    }
    Duration patience = isWhole ? SETTLING_MAX : SETTLING_AFTER_FAILURE_MAX;
    Survey now =
        await(
            cluster.survey(faults),
            patience,
            survey -> findings(survey).isEmpty() || isHopeless(survey));
    Set<Finding> left = findings(now);
    if (!left.isEmpty()) {
      String text = "at the end, " + summary(left.stream().map(this::withOrigin).toList());
      if (isWhole) {
        log.problems().accept(text);
      } else {
        warn(text);
      }
      return false;
    }
    if (isWhole) {
      checkRestarts(now, "at the end");
    }
    reserves.ifPresent(this::warnOfLosses);
    if (faults.isEmpty()) {
      lastingHealthProblems(patience).forEach(text -> warn("at the end, health reports: " + text));
    } else {
      note("ctl health was not asked at the end, because it would list the plan's own faults");
    }
    return true;
  }

  /** The drill's own load and copies make a node slow for a while, which must not fail it. */
  private List<String> lastingHealthProblems(Duration patience) {
    long begun = System.nanoTime();
    List<String> found = unexpectedHealthProblems();
    if (!found.isEmpty()) {
      ctl.progress().accept("still waiting: " + summary(found));
    }
    while (!found.isEmpty() && System.nanoTime() - begun < patience.toNanos()) {
      Await.pause(HEALTH_POLL_MILLIS);
      found = unexpectedHealthProblems();
    }
    return found;
  }

  private List<String> unexpectedHealthProblems() {
    return newProblems(earlierHealth, ctl.healthProblems()).stream()
        .filter(text -> !mayLoseTolerance || !text.startsWith(Problem.LOST_TOLERANCE))
        .toList();
  }

  /** A problem stays the same one when its age or its amount changes. */
  static List<String> newProblems(List<String> earlier, List<String> now) {
    UnaryOperator<String> essence = text -> AMOUNT.matcher(text).replaceAll("");
    List<String> known = earlier.stream().map(essence).toList();
    return now.stream().filter(text -> !known.contains(essence.apply(text))).toList();
  }

  private void warnOfLosses(Reserves kept) {
    try {
      kept.missingIn(cluster.reserves())
          .forEach(loss -> warn("at the end, " + loss + ", although no step says so"));
    } catch (FlotillaException silent) {
      warn("at the end, placement could not be checked: " + Reasons.of(silent));
    }
  }

  /** Names what the steps have left of a running cluster. A drained node may be switched off. */
  void warnOfLeftovers() {
    Survey now = cluster.survey(faults);
    for (int node : now.members()) {
      if (faults.down().contains(node) && !now.responds(node)) {
        warn("the plan leaves node " + node + " down; start it yourself");
      } else if (faults.frozen().contains(node) && !now.responds(node)) {
        warn("the plan leaves node " + node + " frozen; thaw it yourself");
      }
    }
    faults
        .cutOff()
        .forEach(n -> warn("the plan leaves node " + n + " cut off; heal that yourself"));
  }

  private Survey await(Survey first, Duration patience, Predicate<Survey> isFinal) {
    long begun = System.nanoTime();
    Survey now = first;
    String shown = "";
    while (!isFinal.test(now) && System.nanoTime() - begun < patience.toNanos()) {
      String obstacle = summary(texts(findings(now)));
      if (!obstacle.equals(shown)) {
        ctl.progress().accept("still waiting: " + obstacle);
        shown = obstacle;
      }
      Await.pause(POLL_MILLIS);
      now = cluster.survey(faults);
    }
    return now;
  }

  private boolean isMajorityDecided(Survey survey) {
    return survey.withoutMajority(faults).isEmpty() || !survey.missesNode(faults);
  }

  /** The plan's own faults keep a majority away, so waiting would not help. */
  private boolean isHopeless(Survey survey) {
    return !faults.isEmpty()
        && !survey.withoutMajority(faults).isEmpty()
        && !survey.missesNode(faults);
  }

  private Set<Finding> findings(Survey survey) {
    Set<Finding> found = survey.findings(faults);
    inherited.retainAll(found);
    found.removeAll(inherited);
    return found;
  }

  private List<Finding> findings(Survey survey, Kind kind) {
    return findings(survey).stream().filter(each -> each.kind() == kind).toList();
  }

  private void record(Survey now, String when) {
    // A supervisor or a user's command may have brought a node back.
    now.runs().keySet().forEach(faults::runs);
    Set<Finding> found = findings(now);
    since.keySet().retainAll(found);
    found.removeAll(since.keySet());
    if (!found.isEmpty()) {
      ctl.progress().accept("now " + summary(texts(found)));
    }
    for (Finding each : found) {
      since.put(each, when);
      if (each.kind() == Kind.DIVERGENCE) {
        log.problems().accept(when + ", " + each.text());
      } else if (each.kind() == Kind.GRAVE) {
        warn(when + ", " + each.text());
      } else if (each.kind() == Kind.SILENCE) {
        // A later command may start the node again. The check at the end requires that.
        note(when + ", " + each.text());
      }
    }
  }

  /** A lost majority does not end the plan, because its next steps may bring the nodes back. */
  private void checkMajority(Survey now, Step step) {
    if (hasLostMajority || now.withoutMajority(faults).isEmpty()) {
      return;
    }
    hasLostMajority = true;
    String loss = step.place() + ": '" + step.name() + "' leaves a group without a majority";
    if (allowsOutage) {
      warn(loss);
    } else {
      log.problems().accept(loss + SeedVerdict.OUTAGE_ADVICE);
    }
  }

  /**
   * A command may start restarts that go on after it, as a rollout does, but those are graceful.
   */
  private void checkRestarts(Survey now, String when) {
    List<Integer> restarted = restarts(now);
    Map<Integer, Integer> before = new TreeMap<>(crashes);
    crashes.putAll(now.crashes());
    if (!hasRunCommand) {
      require(named(restarted), " has restarted, although no step has asked for that");
    }
    List<Integer> crashed =
        restarted.stream()
            .filter(node ->
                crashes.getOrDefault(node, 0) > before.getOrDefault(node, Integer.MAX_VALUE))
            .toList();
    require(named(crashed), " has crashed and restarted, while no command was running");
    named(restarted).forEach(node -> note(node + " has restarted, as seen " + when));
  }

  private static List<String> named(List<Integer> nodes) {
    return nodes.stream().map(node -> "node " + node).toList();
  }

  /** A node that was only slow to respond looks like a dead one for a while. */
  private List<String> survivors(Survey now) {
    return ended.stream()
        .filter(node -> runs.containsKey(node) && runs.get(node).equals(now.runs().get(node)))
        .map(node -> "node " + node)
        .toList();
  }

  /** Remembers the nodes' processes, and returns the nodes whose new one no step has started. */
  private List<Integer> restarts(Survey now) {
    List<Integer> restarted = new ArrayList<>();
    now.runs()
        .forEach((node, run) -> {
          ProcessRun earlier = runs.put(node, run);
          if (earlier != null && earlier.store() != run.store()) {
            // Replacing a disk may be the plan's purpose.
            warn("node " + node + " has lost its data, and has started with an empty directory");
          }
          if (!ended.remove(node) && earlier != null && !earlier.equals(run)) {
            restarted.add(node);
          }
        });
    return restarted;
  }

  private String withOrigin(Finding finding) {
    return since.containsKey(finding) && finding.kind() != Kind.UNSETTLED
        ? finding.text() + " (first seen " + since.get(finding) + ")"
        : finding.text();
  }

  private static void require(List<String> offenders, String offence) {
    if (!offenders.isEmpty()) {
      throw CommandFailure.of(
          Exit.NO, "%s", summary(offenders.stream().map(each -> each + offence).toList()));
    }
  }

  private void warn(String text) {
    log.warnings().accept(text);
  }

  /** A repeat would say the same in every round. */
  private void note(String text) {
    if (said.add(text)) {
      log.notes().accept(text);
    }
  }

  private static List<String> texts(Collection<Finding> findings) {
    return findings.stream().map(Finding::text).toList();
  }

  private static String summary(List<String> texts) {
    int more = texts.size() - FINDINGS_SHOWN_MAX;
    return more > 0
        ? String.join("; ", texts.subList(0, FINDINGS_SHOWN_MAX)) + "; and " + more + " more"
        : String.join("; ", texts);
  }
}
