package io.flotilla.deploy.data.imports.redis;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Progress;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import io.flotilla.deploy.data.imports.redis.SourceServer.Database;
import io.flotilla.deploy.data.imports.redis.Target.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies a Redis in three passes, each of which reads all of it. The first says what cannot come,
 * the second writes, and the third compares. A dry run lacks only the second. One thread.
 */
public final class RedisImport {
  /** The first pass names so many keys for each reason, and the last one names all. */
  private static final int EXAMPLES_MAX = 5;

  private static final String UNFINISHED =
      "no key was copied in part, so import again to complete it";

  private final Shell shell;
  private final Target target;
  private final boolean isDryRun;
  private final boolean overwrites;
  private final List<Database> databases = new ArrayList<>();
  private final Multiset<String> warnings = TreeMultiset.create();

  /** The first words of the printed lines. */
  private final Multiset<String> listed = TreeMultiset.create();

  private Progress progress;
  private String verb = "";
  private int level;
  private long read;
  private long written;
  private long same;

  public RedisImport(Shell shell, FlotillaClient client, boolean isDryRun, boolean overwrites) {
    this.shell = shell;
    this.isDryRun = isDryRun;
    this.overwrites = overwrites;
    this.progress = new Progress(shell, "keys");
    this.target = new Target(client, overwrites, this::showProgress);
  }

  /** Returns the exit code. */
  public int run(SourceOptions options, Duration timeout) {
    Source source = options.source(shell, timeout);
    List<SourceServer> servers = SourceServer.allOf(source);
    level = target.level();
    survey(source, servers);
    if (isDryRun) {
      return compare(servers);
    }
    try (SignalStop stop = new SignalStop(shell, this::interrupted, Exit.UNKNOWN)) {
      stop.arm();
      pass("copied", keys -> written += target.write(withValues(keys)));
      progress.end("imported", written);
      return compare(servers);
    } catch (FlotillaException failure) {
      throw unfinished(Exit.of(failure.code()), failure);
    } catch (CommandFailure failure) {
      throw failure.isSilent() ? failure : unfinished(failure.exit(), failure);
    }
  }

  private void survey(Source source, List<SourceServer> servers) {
    servers.forEach(server -> databases.addAll(server.databases()));
    if (databases.removeIf(each -> each.number() != source.database().orElse(each.number()))) {
      shell.warn("the URL names one database, but others have keys too; without its /N, all come");
    }
    shell.say(
        "%s has %s%s; it is only read, and its writers must be stopped for the import",
        source,
        Plural.of(total(), "key"),
        servers.size() == 1 ? "" : " on " + servers.size() + " masters");
    servers.stream().flatMap(server -> server.warnings().stream()).distinct().forEach(shell::warn);
    pass("checked", keys -> keys.forEach(this::check));
    warnings.forEachEntry(
        (reason, count) -> {
          if (count > EXAMPLES_MAX) {
            shell.warn(Plural.of(count - EXAMPLES_MAX, "more key") + ": " + reason);
          }
        });
    progress.end(verb, read);
  }

  private void check(SourceKey key) {
    key.loss().ifPresent(loss -> warn(key, key.value().isEmpty() ? "cannot come: " + loss : loss));
    if (key.value().filter(BuiltValue::isHyperLogLog).isPresent()) {
      warn(key, "a HyperLogLog comes as a string, but Flotilla lacks its commands");
    }
  }

  private void warn(SourceKey key, String reason) {
    if (warnings.add(reason, 1) < EXAMPLES_MAX) {
      progress.clear();
      shell.warn(KeyText.quoted(key.key()) + ": " + reason);
    }
  }

  private int compare(List<SourceServer> servers) {
    pass(
        "compared",
        keys -> {
          for (SourceKey key : keys) {
            key.loss()
                .ifPresent(loss -> list(key.value().isEmpty() ? "left" : "partial", key, loss));
          }
          target.compare(withValues(keys), this::found);
          shell.out().flush();
        });
    progress.end(verb, read);
    StringBuilder sums =
        new StringBuilder(isDryRun ? "dry run: " : "").append("same ").append(same);
    listed.forEachEntry((word, count) -> sums.append(", ").append(word).append(' ').append(count));
    shell.say("%s", sums);
    if (listed.contains("conflict") && !overwrites) {
      shell.say(
          "the cluster keeps its keys that are in conflict; --overwrite-conflicts replaces them");
    }
    boolean hasChanged = !isDryRun && servers.stream().anyMatch(SourceServer::hasChanged);
    if (hasChanged) {
      shell.error(
          "the source was written to or restarted meanwhile, so more keys may differ; stop its writers, and import again");
    }
    return !hasChanged && List.of("create", "replace").containsAll(listed.elementSet())
        ? Exit.DONE
        : Exit.NO;
  }

  private void found(SourceKey key, State state) {
    String other = isDryRun && overwrites ? "replace" : "conflict";
    switch (state) {
      case SAME -> same += key.loss().isEmpty() ? 1 : 0;
      case ABSENT -> list(isDryRun ? "create" : "missing", key, "the cluster lacks it");
      case OTHER_VALUE -> list(other, key, "its value differs");
      case OTHER_DEADLINE -> list(other, key, "its deadline differs");
    }
  }

  private void list(String word, SourceKey key, String reason) {
    listed.add(word);
    progress.clear();
    shell.out().println(word + "\t" + KeyText.of(key.key()) + "\t" + reason);
  }

  private void pass(String newVerb, Consumer<List<SourceKey>> step) {
    verb = newVerb;
    read = 0;
    progress = new Progress(shell, "keys");
    try {
      for (Database database : databases) {
        new DatabaseReader(database, level, this::showProgress, step.andThen(this::count)).run();
      }
    } finally {
      progress.clear();
    }
  }

  private void count(List<SourceKey> keys) {
    read += keys.size();
    showProgress();
  }

  private void showProgress() {
    progress.report(() -> verb + " " + read + " of " + Plural.of(total(), "key"));
  }

  private long total() {
    return databases.stream().mapToLong(Database::keys).sum();
  }

  private static List<SourceKey> withValues(List<SourceKey> keys) {
    return keys.stream().filter(key -> key.value().isPresent()).toList();
  }

  private void interrupted() {
    shell.error("interrupted; " + UNFINISHED);
    target.abandon();
  }

  private CommandFailure unfinished(int exit, RuntimeException failure) {
    target.abandon();
    return CommandFailure.of(Exit.afterAnEffect(exit), "%s; %s", Reasons.of(failure), UNFINISHED);
  }
}
