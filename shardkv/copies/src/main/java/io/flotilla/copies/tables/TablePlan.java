package io.flotilla.copies.tables;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.Plural;
import io.flotilla.client.blocking.TableDefinition;
import io.flotilla.client.blocking.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a restore or an import does to one table. Pure.
 *
 * <p>It does not depend on which live indexes are ready. So a repetition has the plan of the first
 * run, although that has made them unready.
 *
 * @param saved the saved definition, or else the live one
 * @param ready the indexes that are ready in the end, if the table then is as it was saved
 * @param unready its other indexes
 * @param dropped the saved indexes that the live table lacks
 */
public record TablePlan(
    TableKeys keys,
    Result result,
    TableDefinition saved,
    List<String> ready,
    List<String> unready,
    List<String> dropped) {

  /** What the table holds in the end. */
  public enum Result {
    /** Its live keys. None is written. */
    UNCHANGED,
    /** Only saved keys. */
    SAVED,
    /** Saved and live keys, which no index describes. */
    MIXED,
    /** Nothing, because it did not exist when the keys were saved. */
    REMOVED
  }

  /**
   * Decides it.
   *
   * @param isComplete whether the records are all that their cluster held at one moment
   */
  public static TablePlan of(TableFacts facts, CopyMode mode, boolean isComplete) {
    TableDefinition kept = facts.live().or(facts::saved).orElseThrow();
    List<TableDefinition.Stored> saved =
        facts.saved().map(TableDefinition::indexes).orElse(List.of());
    // SAFETY mixed-tables-are-unready: their entries would be of other rows
    boolean isWhole = isComplete && facts.isCovered() && !facts.keepsLiveKeys();
    List<String> ready = names(saved, each -> isWhole && each.isReady() && has(kept, each));
    return new TablePlan(
        facts.keys(),
        resultOf(facts, mode, ready),
        facts.saved().orElse(kept),
        ready,
        names(kept.indexes(), each -> !ready.contains(each.name())),
        names(saved, each -> !has(kept, each)));
  }

  /** The plan of writes that keep the indexes of a live table true, but only all together. */
  public static TablePlan ofSteps(TableKeys keys, TableDefinition live) {
    return new TablePlan(
        keys,
        Result.SAVED,
        live,
        names(live.indexes(), TableDefinition.Stored::isReady),
        names(live.indexes(), each -> !each.isReady()),
        List.of());
  }

  private static Result resultOf(TableFacts facts, CopyMode mode, List<String> ready) {
    // An earlier run may have written all keys, and stopped before the indexes were ready.
    boolean areReady =
        facts.live().stream()
            .flatMap(live -> live.indexes().stream())
            .allMatch(each -> each.isReady() || !ready.contains(each.name()));
    if (!facts.changesKeys() && areReady) {
      return Result.UNCHANGED;
    } else if (facts.keepsLiveKeys()) {
      return Result.MIXED;
    } else if (facts.saved().isPresent()) {
      return Result.SAVED;
    }
    return mode.deletesOthers() && facts.isCovered() ? Result.REMOVED : Result.MIXED;
  }

  private static boolean has(TableDefinition definition, TableDefinition.Stored index) {
    return definition
        .find(index.name())
        .filter(own -> own.isUnique() == index.isUnique())
        .isPresent();
  }

  private static List<String> names(
      List<TableDefinition.Stored> indexes, Predicate<TableDefinition.Stored> test) {
    return indexes.stream().filter(test).map(TableDefinition.Stored::name).toList();
  }

  /** Why the command needs the user's consent; empty if it needs none. */
  public static Optional<String> refusal(List<TablePlan> plans, String command) {
    List<String> mixed =
        plans.stream()
            .filter(plan -> plan.result == Result.MIXED && !plan.unready.isEmpty())
            .map(plan -> plan.keys.toString())
            .toList();
    if (mixed.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "the "
            + command
            + " would mix saved and live keys of "
            + mixed.getFirst()
            + (mixed.size() > 1 ? " and of " + Plural.of(mixed.size() - 1, "other") : "")
            + ", so nothing was changed; with --accept-unready-indexes, queries by index fail"
            + " until you build each index again");
  }

  /** The plan as a line for a dry run. */
  public String words() {
    return keys
        + switch (result) {
          case UNCHANGED -> " stays as it is";
          case REMOVED -> " is deleted";
          case SAVED -> " gets its saved keys" + indexWords();
          case MIXED -> " gets a mix of saved and live keys" + indexWords();
        };
  }

  private String indexWords() {
    return listed("ready indexes", ready)
        + listed("indexes to build again", unready)
        + listed("indexes that stay dropped", dropped);
  }

  private static String listed(String what, List<String> names) {
    return names.isEmpty() ? "" : "; " + what + ": " + String.join(", ", names);
  }

  /** Whether the command writes {@code key} by itself: a definition, or a build's progress. */
  boolean defines(ByteString key) {
    return result != Result.REMOVED && (keys.isCopy(key) || keys.isProgress(key));
  }

  /** Whether the record of {@code key}, which is a key of the table, must not be written. */
  boolean leavesOut(ByteString key) {
    // SAFETY unchanged-tables-get-no-key: a writer may since have replaced it with other entries
    return result == Result.UNCHANGED
        || defines(key)
        || dropped.stream().anyMatch(index -> key.startsWith(keys.entries(index)));
  }

  /** The definition while the keys are written. */
  TableDefinition during(Optional<TableDefinition> live) {
    // SAFETY dropped-indexes-stay-dropped: every writer that lacks one would be refused
    TableDefinition kept = live.orElse(saved);
    return kept.allUnready(saved.generation());
  }

  /**
   * The definition after the last write. A build that ran meanwhile has seen only some of the keys.
   *
   * @param during what {@link #during} has returned
   * @param isAsSaved whether the rows, and the entries of the {@link #ready} indexes, are as saved
   */
  TableDefinition after(TableDefinition live, TableDefinition during, boolean isAsSaved) {
    TableDefinition next = live.allUnready(0);
    for (TableDefinition.Stored index : live.indexes()) {
      if (isAsSaved && ready.contains(index.name()) && index.generation() == during.generation()) {
        next = next.withReady(index);
      }
    }
    return next;
  }
}
