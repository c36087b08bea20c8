package io.flotilla.deploy.data;

import io.flotilla.base.text.TextLines;
import io.flotilla.deploy.shell.CommandFailure;
import io.flotilla.deploy.shell.InputFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import picocli.CommandLine.Option;

/** The options that say how an import file is written. */
final class ImportOptions {
  @Option(
      names = "--format",
      paramLabel = "tsv|jsonl",
      description = "Format of the file (default: by its extension).")
  private Optional<RecordFormat> format = Optional.empty();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Encoding of a file without a byte order mark, as in windows-1252.")
  private Optional<String> encoding = Optional.empty();

  @Option(names = "--header", description = "tsv: skip the first row.")
  private boolean hasHeader;

  @Option(names = "--quoted", description = "tsv: cells may be quoted, as spreadsheets do it.")
  private boolean isQuoted;

  @Option(names = "--raw", description = "tsv: keep every byte but LF, and give no warnings.")
  private boolean isRaw;

  /** Ends the command if the options do not fit together or do not fit the file. */
  void check(InputFile file) {
    if (format(file) != RecordFormat.TSV && (hasHeader || isQuoted || isRaw)) {
      throw CommandFailure.usage("--header, --quoted and --raw are for tsv only");
    }
    if (charset().isPresent() && isRaw) {
      throw CommandFailure.usage("give --raw or --encoding, not both");
    }
  }

  RecordReader reader(InputFile file, InputStream in, ObjLongConsumer<TsvWarning> warnings)
      throws IOException {
    if (isRaw) {
      return new TsvReader(TextLines.raw(in), hasHeader, isQuoted, (warning, line) -> {});
    }
    TextLines lines = TextLines.of(in, charset());
    return format(file) == RecordFormat.TSV
        ? new TsvReader(lines, hasHeader, isQuoted, warnings)
        : new JsonLinesReader(lines);
  }

  private RecordFormat format(InputFile file) {
    return format
        .or(() -> RecordFormat.of(file.argument()))
        .orElseThrow(() -> CommandFailure.usage("%s: give --format tsv or --format jsonl", file));
  }

  private Optional<Charset> charset() {
    try {
      return encoding.map(Charset::forName);
    } catch (IllegalArgumentException unknown) {
      throw CommandFailure.usage(
          "unknown --encoding '%s'; examples are windows-1252, UTF-16LE and Shift_JIS",
          encoding.orElseThrow());
    }
  }
}
