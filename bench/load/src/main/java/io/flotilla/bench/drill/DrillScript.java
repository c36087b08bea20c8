package io.flotilla.bench.drill;

import io.flotilla.bench.drill.history.RecordedLoad;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What a drill does to the cluster while the clients run.
 *
 * @param word its name on the command line
 * @param about a one-line description
 * @param isCrowded whether clients barely pause and sometimes all use one key
 * @param steps run beside the clients
 * @param preparation runs before the clients start, and reports its progress
 */
public record DrillScript(
    String word,
    String about,
    boolean isCrowded,
    Steps steps,
    BiConsumer<DrillSite, Consumer<String>> preparation) {
  public static final String UPGRADE = "upgrade";
  public static final String MANUAL = "manual";
  public static final String LARGE = "large";

  interface Steps {
    void play(DrillContext context) throws IOException;
  }

  private DrillScript(String word, String about, boolean isCrowded, Steps steps) {
    this(word, about, isCrowded, steps, (site, progress) -> {});
  }

  /** A drill that repeats its steps until the time is up. */
  public static DrillScript of(Drill drill) {
    return new DrillScript(drill.word(), drill.about(), drill.isCrowded(), drill::play);
  }

  /** A drill whose steps come from a plan. They record themselves in the load's history. */
  public static DrillScript ofPlan(
      String name, Runnable preparation, Consumer<RecordedLoad> steps) {
    return new DrillScript(
        name,
        "the plan begins",
        false,
        context -> steps.accept(context.load()),
        (site, progress) -> preparation.run());
  }

  /** One rolling upgrade of a cluster that runs the previous release. */
  public static DrillScript upgrade(RollingUpgrade.Installer installer) {
    return new DrillScript(
        UPGRADE,
        "the nodes are upgraded one at a time",
        false,
        context -> new RollingUpgrade(context, installer).play());
  }

  /**
   * The operator changes the cluster. Each line names the step that begins; a blank one ends it.
   */
  public static DrillScript manual(InputStream input, boolean hasBudget) {
    ManualSteps steps = new ManualSteps(input, hasBudget);
    return new DrillScript(
        MANUAL,
        "name each of your steps in a line, and end the input for the verdict",
        false,
        steps::play,
        (site, progress) -> steps.listen());
  }

  /** A node that holds so much data is killed, restarted and replaced, once. */
  public static DrillScript large(double gigabytes) {
    LargeNode drill = new LargeNode(gigabytes);
    return new DrillScript(
        LARGE, "a large node is killed, restarted and replaced", false, drill::play, drill::fill);
  }
}
