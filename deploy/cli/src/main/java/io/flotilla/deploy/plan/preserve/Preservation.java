package io.flotilla.deploy.plan.preserve;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The {@code preserve} of a plan. It reads before the drill's clients start and after they have
 * stopped, so that its scans cost the budget nothing. Without prefixes it does nothing. One thread
 * at a time.
 */
public final class Preservation {
  /** The file in the report's directory that lists every key that differs. */
  public static final String LIST = "changed-keys.txt";

  private final List<String> prefixes;
  private final ClientConfig cluster;
  private final Path directory;
  private final Consumer<String> progress;
  private Optional<PreservedKeys> before = Optional.empty();

  /**
   * @param directory that of the report
   */
  public Preservation(
      List<String> prefixes, ClientConfig cluster, Path directory, Consumer<String> progress) {
    this.prefixes = prefixes;
    this.cluster = cluster;
    this.directory = directory;
    this.progress = progress;
  }

  /** Refuses a prefix without keys, because a misspelt one would pass whatever the plan does. */
  public void requireKeys() {
    if (prefixes.isEmpty()) {
      return;
    }
    try (FlotillaClient client = FlotillaClient.connect(cluster)) {
      for (String prefix : prefixes) {
        if (Await.end(client.scan(Range.prefix(prefix).keysOnly().first(1))).rows().isEmpty()) {
          throw CommandFailure.usage(
              "preserve: no key begins with %s, so there is nothing to compare",
              KeyText.quoted(ByteString.copyFromUtf8(prefix)));
        }
      }
    }
  }

  /** Reads the keys before the first step. If that fails, the plan must not begin. */
  public void remember() {
    if (prefixes.isEmpty()) {
      return;
    }
    requireKeys();
    progress.accept("reading the keys to preserve");
    try (FlotillaClient client = FlotillaClient.connect(cluster)) {
      before = Optional.of(new PreservedKeys(prefixes, directory.resolve(LIST)));
      before.get().remember(client);
    } catch (IOException | FlotillaException failure) {
      throw CommandFailure.of(
          Exit.UNDECIDED,
          "preserve could not read the keys, so no step was run: %s",
          Reasons.of(failure));
    }
  }

  /**
   * A command under {@code finally} may restore the keys, and so hide what the steps did to them.
   * The steps may also have left the cluster down on purpose, so failing to read is no doubt here.
   */
  public void compareBeforeFinally(DrillScript.PlanLog report) {
    if (before.isEmpty()) {
      return;
    }
    progress.accept("comparing the keys to preserve before 'finally'");
    try (FlotillaClient client = FlotillaClient.connect(cluster)) {
      PreservedKeys.Comparison comparison = before.get().compare(client);
      comparison.warning().ifPresent(report.warnings());
      if (comparison.differences().isPresent()) {
        report.compared().accept(comparison.scope());
        report.problems().accept("before 'finally', " + comparison.differences().get());
        // A second comparison would replace the list.
        PreservedKeys keys = before.get();
        before = Optional.empty();
        keys.close();
      }
    } catch (IOException | FlotillaException failure) {
      report
          .warnings()
          .accept("preserve could not compare your keys before 'finally': " + Reasons.of(failure));
    }
  }

  /** Reads them again, and adds the result to the report. */
  public void compare(DrillScript.PlanLog report) {
    if (before.isEmpty()) {
      return;
    }
    progress.accept("comparing the keys to preserve");
    try (PreservedKeys keys = before.get();
        FlotillaClient client = FlotillaClient.connect(cluster)) {
      PreservedKeys.Comparison comparison = keys.compare(client);
      report.compared().accept(comparison.scope());
      comparison.warning().ifPresent(report.warnings());
      comparison.differences().ifPresent(report.problems());
    } catch (IOException | FlotillaException failure) {
      report.doubts().accept("preserve could not compare your keys: " + Reasons.of(failure));
    }
  }
}
