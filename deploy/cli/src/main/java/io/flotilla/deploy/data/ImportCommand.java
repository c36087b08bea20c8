package io.flotilla.deploy.data;

import io.flotilla.base.text.TextException;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Progress;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.SignalStop;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Puts every record of a file. */
@Command(
    name = "import",
    header = "Load keys from a TSV, CSV or JSON Lines file.",
    description =
        "Put every record of FILE (- is standard input). tsv and csv: key and value. jsonl:"
            + " {\"key\":..,\"value\":..} with key_b64 and value_b64 for bytes that are not"
            + " UTF-8. The whole file is checked first: with a bad line nothing is stored.")
public final class ImportCommand extends ClientCommand {
  /** This is the year 1973 in milliseconds, and the year 5138 in seconds. */
  private static final long DEADLINE_MILLIS_MIN = 100_000_000_000L;

  @Mixin private ImportOptions options = new ImportOptions();

  @Parameters(paramLabel = "FILE")
  private String name = "";

  public ImportCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    InputFile file = new InputFile(name);
    options.check(file);
    try (RereadableInput input = new RereadableInput(file, shell())) {
      long total = check(file, input);
      try (InputStream in = input.again()) {
        store(client, file, options.reader(file, in, (warning, line) -> {}), total);
      }
    }
    return Exit.DONE;
  }

  /** Reads the whole file and counts its records. Each kind of warning is given once. */
  private long check(InputFile file, InputStream in) throws IOException {
    Map<RowWarning, Long> firstLines = new LinkedHashMap<>();
    long total = 0;
    try (SignalStop stop = new SignalStop(shell(), () -> interrupted(file), Exit.UNKNOWN)) {
      stop.arm();
      RecordReader records = options.reader(file, in, firstLines::putIfAbsent);
      for (var next = records.next(); next.isPresent(); next = records.next()) {
        refuseSeconds(next.get().expiresAt(), records.line());
        total++;
      }
    } catch (TextException bad) {
      throw CommandFailure.usage("%s:%d: %s; nothing was imported", file, bad.line(), bad.reason());
    }
    firstLines.forEach((warning, line) -> shell().warn(file + ":" + line + ": " + warning.text()));
    return total;
  }

  /** Read as milliseconds, such a deadline has passed, so the record would delete its key. */
  private static void refuseSeconds(long expiresAt, long line) throws TextException {
    if (expiresAt != 0 && expiresAt < DEADLINE_MILLIS_MIN) {
      throw new TextException(
          line,
          "'expires_at_ms' is "
              + Instant.ofEpochMilli(expiresAt)
              + "; it takes milliseconds since 1970, not seconds or a TTL");
    }
  }

  private void store(FlotillaClient client, InputFile file, RecordReader records, long total)
      throws IOException {
    Importer importer = new Importer(client, file.toString());
    try (SignalStop stop =
        new SignalStop(shell(), () -> interrupted(file, importer), Exit.UNKNOWN)) {
      stop.arm();
      Progress progress = new Progress(shell(), "records");
      long imported = importer.run(records, done -> progress.at(done, (double) done / total));
      progress.end("imported", imported);
      Importer.reportExpired(importer.expired(), shell());
    }
  }

  private void interrupted(InputFile file) {
    shell().say("flotilla: %s: interrupted; nothing was imported", file);
  }

  private void interrupted(InputFile file, Importer importer) {
    shell()
        .say(
            "flotilla: %s: interrupted; the first %d records were imported, and maybe some"
                + " after them; import it again to complete it",
            file, importer.imported());
  }
}
