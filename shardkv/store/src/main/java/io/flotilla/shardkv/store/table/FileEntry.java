package io.flotilla.shardkv.store.table;

import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a manifest knows about a table file or a values file.
 *
 * @param number names the file. A values file has the number of the table that it was written with,
 *     and otherwise no number is used twice in a directory.
 * @param crc the {@link TableChecksum} of a table, or the CRC32C of a values file
 */
public record FileEntry(boolean isTable, long number, long bytes, int crc) {
  private static final Pattern NAME =
      Pattern.compile("(?:sorted-(\\d{1,18})\\.sdb|values-(\\d{1,18})\\.dat)");

  public static String tableName(long number) {
    return "sorted-" + number + ".sdb";
  }

  public static String valuesName(long number) {
    return "values-" + number + ".dat";
  }

  /** The number in the name of a table or values file; empty for other names. */
  public static OptionalLong numberOf(String name) {
    Matcher matcher = NAME.matcher(name);
    if (!matcher.matches()) {
      return OptionalLong.empty();
    }
    String digits = matcher.group(matcher.start(1) >= 0 ? 1 : 2);
    return OptionalLong.of(Long.parseLong(digits));
  }

  public String name() {
    return isTable ? tableName(number) : valuesName(number);
  }

  /** The same contents under another name. */
  public FileEntry renumbered(LongUnaryOperator numbers) {
    return new FileEntry(isTable, numbers.applyAsLong(number), bytes, crc);
  }
}
