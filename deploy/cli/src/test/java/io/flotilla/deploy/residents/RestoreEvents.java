package io.flotilla.deploy.residents;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.restore.Restore;
import io.flotilla.copies.restore.RestoreRisk;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Each mode of restore, into the same cluster and into another: whole, interrupted, to a time. */
final class RestoreEvents {
  /** What the cluster that gets the backup has been through. */
  enum Target {
    /** It is the backup's own, and the residents have worked on. */
    LIVE,
    /** Then somebody has deleted all keys. */
    FLUSHED,
    /** Then the residents have worked on again. */
    REUSED,
    /** It replaces the backup's cluster, and is empty. */
    NEW,
    /** It replaces the backup's cluster, and has a key of its own. */
    USED
  }

  /**
   * One restore.
   *
   * @param refusal a part of the message with which it must refuse, or empty
   */
  record Case(String name, Restore.Options options, Target target, Effect effect, String refusal) {}

  private static final String OLD = "old/";
  private static final Restore.Options PLAIN = whole(Restore.Mode.CLUSTER);
  private static final Restore.Options OVERWRITE =
      whole(Restore.Mode.CLUSTER, RestoreRisk.OVERWRITE);
  static final Restore.Options REPLACE_ALL = whole(Restore.Mode.REPLACE, RestoreRisk.OUTAGE);
  private static final Restore.Options MISSING = whole(Restore.Mode.ONLY_MISSING);
  private static final Restore.Options PREFIX =
      part(Restore.Mode.REPLACE, Home.PREFIX, Home.PREFIX);
  private static final Restore.Options BESIDE = part(Restore.Mode.BESIDE, Home.PREFIX, OLD);
  private static final Restore.Options ROWS =
      part(Restore.Mode.REPLACE, Tables.PREFIX + "row/", Tables.PREFIX + "row/");
  static final String MIX = "--accept-unready-indexes";

  static final List<Case> CASES =
      List.of(
          passes("restore", PLAIN, Target.NEW, Effect.WHOLE_ELSEWHERE),
          refuses("restore", PLAIN, Target.LIVE, "--overwrite"),
          refuses("--overwrite", OVERWRITE, Target.LIVE, MIX),
          passes("--overwrite " + MIX, mixing(OVERWRITE), Target.LIVE, Effect.OVERWRITE),
          passes("--overwrite", OVERWRITE, Target.USED, Effect.WHOLE_ELSEWHERE),
          passes("--replace-all", REPLACE_ALL, Target.LIVE, Effect.REPLACE_ALL),
          passes("--replace-all", REPLACE_ALL, Target.USED, Effect.WHOLE_ELSEWHERE),
          passes("--prefix --replace", PREFIX, Target.LIVE, Effect.PREFIX),
          passes("--prefix --replace", PREFIX, Target.USED, Effect.PART_ELSEWHERE),
          refuses("--prefix --replace of a table's rows", ROWS, Target.LIVE, MIX),
          passes("--into-prefix", BESIDE, Target.LIVE, Effect.NONE),
          refuses("--only-missing", MISSING, Target.LIVE, MIX),
          passes("--only-missing " + MIX, mixing(MISSING), Target.LIVE, Effect.ONLY_MISSING),
          passes("--only-missing " + MIX, mixing(MISSING), Target.REUSED, Effect.ONLY_MISSING),
          passes("--only-missing", MISSING, Target.FLUSHED, Effect.UNDELETE),
          passes("--only-missing", MISSING, Target.USED, Effect.PART_ELSEWHERE));

  /** The calls of a killed command have ended by then. */
  private static final Duration AFTER_KILL = Duration.ofSeconds(3);

  private final Case restore;
  private final Backups backups;
  private final Residents residents;
  private final SimSite target;

  private RestoreEvents(Simulation simulation, Case restore, boolean isToATime) {
    this.restore = restore;
    this.backups = new Backups(simulation);
    SimSite origin = Event.site(simulation, Event.ONE_NODE, "");
    Runnable copy = isToATime ? backups.archive(origin) : () -> backups.take(origin);
    this.residents = new Residents(origin);
    residents.workAfter(copy);
    boolean isReplaced = restore.target == Target.NEW || restore.target == Target.USED;
    if (isReplaced) {
      origin.killAll();
    }
    this.target =
        isReplaced ? Event.site(simulation, Event.ONE_NODE.withShards(8), "new-") : origin;
    switch (restore.target) {
      case LIVE, NEW -> {}
      case FLUSHED -> residents.flush();
      case REUSED -> {
        residents.flush();
        residents.work();
      }
      case USED -> target.await(target.operator().put("own", "key"));
    }
  }

  /** With {@code --to}, the backup is empty, and the archive has all keys and users. */
  static Stream<Event> all() {
    List<Event> events = new ArrayList<>();
    for (Case restore : CASES) {
      if (restore.refusal.isEmpty()) {
        events.add(event(restore, "", false, RestoreEvents::runWhole));
        events.add(event(restore, ", interrupted", false, RestoreEvents::runInterrupted));
        events.add(event(restore, ", to a time", true, RestoreEvents::runWhole));
      } else {
        events.add(event(restore, ", refused", false, RestoreEvents::runRefused));
        events.add(event(restore, ", to a time, refused", true, RestoreEvents::runRefused));
      }
    }
    return events.stream();
  }

  private static Event event(
      Case restore, String how, boolean isToATime, Consumer<RestoreEvents> run) {
    return new Event(
        restore.name + " into " + restore.target + how,
        simulation -> {
          RestoreEvents scene = new RestoreEvents(simulation, restore, isToATime);
          run.accept(scene);
          return scene.judge();
        });
  }

  private void runWhole() {
    backups.restore(target, restore.options);
  }

  /** Kills the command ever later after its first write, until a repetition reaches the end. */
  private void runInterrupted() {
    RandomGenerator random = target.cluster.simulation().random("kills");
    Restore.Options options = restore.options;
    long waits = 1;
    while (!backups.restoreWithin(waits, target, options)) {
      target.pass(AFTER_KILL);
      residents.inspect(target, FlotillaException.Code.RESERVED);
      waits += 1 + random.nextLong(waits);
      // Its prefix is no longer unused.
      options = options.equals(BESIDE) ? with(BESIDE, RestoreRisk.OVERWRITE) : options;
    }
    assertThat(waits).as("the waits of the last run").isGreaterThan(1);
  }

  private void runRefused() {
    Object before = rows();
    residents.check(
        "Refusal",
        () -> {
          assertThatThrownBy(this::runWhole)
              .isInstanceOf(CopyFailure.class)
              .hasMessageContaining(restore.refusal);
          assertThat(rows()).isEqualTo(before);
        });
  }

  private Residents judge() {
    if (restore.target == Target.NEW || restore.target == Target.USED) {
      residents.moveTo(target);
    }
    if (restore.options.equals(BESIDE)) {
      Tables copy = new Tables(Tables.PREFIX.replace(Home.PREFIX, OLD));
      assertThat(target.visit(target.operator(), copy::read)).hasSize(3).containsValue("v1");
    }
    residents.expect(restore.effect);
    residents.expectHealth(ClusterHealth.Status.OK);
    return residents;
  }

  private Object rows() {
    return target.await(target.operator().scan(Range.all().request())).getRowsList();
  }

  private static Case passes(String name, Restore.Options options, Target target, Effect effect) {
    return new Case(name, options, target, effect, "");
  }

  private static Case refuses(String name, Restore.Options options, Target target, String words) {
    return new Case(name, options, target, Effect.NONE, words);
  }

  private static Restore.Options whole(Restore.Mode mode, RestoreRisk... risks) {
    return new Restore.Options(mode, Set.of(risks), true);
  }

  private static Restore.Options part(Restore.Mode mode, String prefix, String into) {
    return new Restore.Options(mode, copyFromUtf8(prefix), copyFromUtf8(into), Set.of(), true);
  }

  private static Restore.Options mixing(Restore.Options options) {
    return with(options, RestoreRisk.UNREADY_INDEXES);
  }

  private static Restore.Options with(Restore.Options options, RestoreRisk risk) {
    return new Restore.Options(
        options.mode(),
        options.prefix(),
        options.into(),
        Sets.union(options.risks(), Set.of(risk)),
        true);
  }
}
