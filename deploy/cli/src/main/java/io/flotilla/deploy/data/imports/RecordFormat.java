package io.flotilla.deploy.data.imports;

import java.util.Locale;
import java.util.Optional;

/** The record format of a file. */
enum RecordFormat {
  /** {@link RowReader}. */
  TSV,

  /** {@link RowReader}. */
  CSV,
  /** {@link JsonLinesReader}. */
  JSONL;

  /** The format that the file name implies. */
  static Optional<RecordFormat> of(String file) {
    // The reader names the compression, which helps more than a question about the format.
    String name = file.toLowerCase(Locale.ROOT).replaceFirst("\\.(gz|zst|xz|bz2|zip)$", "");
    if (name.endsWith(".tsv")) {
      return Optional.of(TSV);
    }
    if (name.endsWith(".csv")) {
      return Optional.of(CSV);
    }
    boolean isJson = name.endsWith(".jsonl") || name.endsWith(".ndjson");
    return isJson ? Optional.of(JSONL) : Optional.empty();
  }

  /** As it is written on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
