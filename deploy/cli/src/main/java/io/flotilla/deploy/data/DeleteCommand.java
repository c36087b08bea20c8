package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a key, or the keys of a range. */
@Command(
    name = "delete",
    header = "Delete a key or a range of keys.",
    description = {
      "Delete KEY, or delete a range and print the number of deleted keys.",
      "",
      "The exit code is 1 if KEY does not exist."
    })
public final class DeleteCommand extends DataCommand {
  @Parameters(paramLabel = "KEY", arity = "0..1")
  private Optional<String> key = Optional.empty();

  @Option(names = "--prefix", paramLabel = "P", description = "Delete the keys that start with P.")
  private Optional<String> prefix = Optional.empty();

  @Option(names = "--from", paramLabel = "A", description = "Start of the range, inclusive.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--to", paramLabel = "B", description = "End of the range, exclusive.")
  private Optional<String> to = Optional.empty();

  @Option(names = "--all", description = "Delete every key in the cluster.")
  private boolean isAll;

  @Option(
      names = "--if-version",
      paramLabel = "V",
      description = "Delete only if KEY has version V; otherwise exit with 1.")
  private Optional<Long> version = Optional.empty();

  @Option(
      names = "--dry-run",
      description =
          "Delete nothing; report which keys would be deleted, with the same count or exit code.")
  private boolean isDryRun;

  public DeleteCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    boolean isRange = prefix.isPresent() || from.isPresent() || to.isPresent();
    if (Stream.of(key.isPresent(), isRange, isAll).filter(given -> given).count() != 1) {
      throw CommandFailure.usage(
          "give either KEY, or a range with --prefix, --from and --to, or --all");
    }
    if (key.isPresent()) {
      ByteString name = Arguments.key(key.get());
      if (isDryRun ? previewKey(client, name) : deleteKey(client, name)) {
        return Exit.DONE;
      }
      Arguments.warnOfPattern(key.get(), shell());
      return Exit.NO;
    }
    if (version.isPresent()) {
      throw CommandFailure.usage("--if-version needs KEY");
    }
    long count = isDryRun ? Await.end(client.count(range())) : deleteRange(client);
    shell().out().println(count);
    shell().out().flush();
    if (isDryRun) {
      describeRange(client, count);
    }
    if (count == 0) {
      prefix.ifPresent(text -> Arguments.warnOfPattern(text, shell()));
    }
    return Exit.DONE;
  }

  private long deleteRange(FlotillaClient client) {
    // Each step ends by the timeout, and the number of steps is not known.
    return Await.end(isAll ? client.deleteEverything() : client.deleteRange(range()));
  }

  private void describeRange(FlotillaClient client, long count) {
    Range range = range();
    List<String> ends =
        Stream.of(range, range.reverse())
            .map(each -> each.keysOnly().request().toBuilder().setLimit(1).build())
            .flatMap(first -> await(client.scan(first)).getRowsList().stream())
            .map(row -> "'" + ByteEscapes.escaped(row.getKey()) + "'")
            .distinct()
            .toList();
    shell()
        .say(
            "would remove %s%s; nothing was changed",
            Plural.of(count, "key"), ends.isEmpty() ? "" : ": " + String.join(" to ", ends));
  }

  private Range range() {
    Range range =
        Range.prefix(bound("--prefix", prefix)).from(bound("--from", from)).to(bound("--to", to));
    Optional<String> problem =
        RangeOptions.disorder(range).or(() -> RangeOptions.strayBound(range));
    if (problem.isPresent()) {
      throw CommandFailure.usage("%s; nothing was changed", problem.get());
    }
    return range;
  }

  /** An unset variable in a script must not widen the range. */
  private static ByteString bound(String option, Optional<String> text) {
    if (text.filter(String::isEmpty).isPresent()) {
      throw CommandFailure.usage("%s is empty; to remove every key, give only --all", option);
    }
    return text.map(Arguments::key).orElse(ByteString.EMPTY);
  }

  private boolean deleteKey(FlotillaClient client, ByteString name) {
    return await(
        version.isPresent() ? client.deleteIfVersion(name, version.get()) : client.delete(name));
  }

  private boolean previewKey(FlotillaClient client, ByteString name) {
    boolean wouldGo =
        await(client.getVersioned(name))
            .filter(found -> version.orElse(found.version()) == found.version())
            .isPresent();
    shell().say("would remove %s; nothing was changed", wouldGo ? "the key" : "no key");
    return wouldGo;
  }
}
