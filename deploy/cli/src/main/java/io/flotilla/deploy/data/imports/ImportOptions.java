package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.TextLines;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.data.imports.RowLayout.Cells;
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
      paramLabel = "tsv|csv|jsonl",
      description = "Format of the file (default: by its extension).")
  private Optional<RecordFormat> format = Optional.empty();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Encoding of a file without a byte order mark, as in windows-1252.")
  private Optional<String> encoding = Optional.empty();

  @Option(names = "--header", description = "tsv, csv: skip the first row.")
  private boolean hasHeader;

  @Option(names = "--quoted", description = "tsv: cells may be quoted, as spreadsheets do it.")
  private boolean isQuoted;

  @Option(names = "--raw", description = "tsv: keep every byte but LF, and give no warnings.")
  private boolean isRaw;

  @Option(names = "--escaped", description = "tsv: read \\\\ and \\xHH as scan writes them.")
  private boolean isEscaped;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "csv: what separates the columns (default: the comma, semicolon or tab of the first row).")
  private Optional<Character> delimiter = Optional.empty();

  boolean hasAny() {
    return format.isPresent()
        || encoding.isPresent()
        || delimiter.isPresent()
        || hasHeader
        || isQuoted
        || isRaw
        || isEscaped;
  }

  boolean hasFormat(InputFile file) {
    return format.isPresent() || RecordFormat.of(file.argument()).isPresent();
  }

  /** Ends the command if the options do not fit together or do not fit the file. */
  void check(InputFile file) {
    if (format(file) == RecordFormat.JSONL && (hasHeader || isQuoted)) {
      throw CommandFailure.usage("--header and --quoted are for tsv and csv only");
    }
    if (format(file) != RecordFormat.TSV && (isRaw || isEscaped)) {
      throw CommandFailure.usage("--raw and --escaped are for tsv only");
    }
    if (isEscaped && isQuoted) {
      throw CommandFailure.usage("give --escaped or --quoted, not both");
    }
    if (delimiter.isPresent()
        && (format(file) != RecordFormat.CSV
            || !delimiter.get().toString().matches("[\\p{Punct}\t&&[^\"]]"))) {
      throw CommandFailure.usage(
          "--delimiter is for csv only, and takes a tab or a sign such as ; or |");
    }
    if (charset().isPresent() && isRaw) {
      throw CommandFailure.usage("give --raw or --encoding, not both");
    }
  }

  RecordReader reader(InputFile file, InputStream in, ObjLongConsumer<RowWarning> warnings)
      throws IOException {
    if (isRaw) {
      return new RowReader(TextLines.raw(in), layout(file), (warning, line) -> {});
    }
    TextLines lines = lines(in);
    return isJson(file) ? new JsonLinesReader(lines) : new RowReader(lines, layout(file), warnings);
  }

  TextLines lines(InputStream in) throws IOException {
    return TextLines.of(in, charset());
  }

  boolean isJson(InputFile file) {
    return format(file) == RecordFormat.JSONL;
  }

  private RowLayout layout(InputFile file) {
    if (format(file) == RecordFormat.CSV) {
      return new RowLayout(Cells.CSV, delimiter, hasHeader);
    }
    if (isQuoted) {
      return RowLayout.tsv(Cells.QUOTED, hasHeader);
    }
    return RowLayout.tsv(isEscaped ? Cells.ESCAPED : Cells.PLAIN, hasHeader);
  }

  private RecordFormat format(InputFile file) {
    return format
        .or(() -> RecordFormat.of(file.argument()))
        .orElseThrow(() -> CommandFailure.usage("%s: give --format tsv, csv or jsonl", file));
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
