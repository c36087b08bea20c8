package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The manifest's entry for a table and its values file.
 *
 * @param number names the files; never used twice in a directory
 * @param tableBytes length of the table file
 * @param filterBytes length of the key filter at the end of that file
 * @param tableCrc its {@link TableChecksum}
 * @param valuesBytes length of the values file; 0 if there is none
 * @param valuesCrc CRC32C of the values file
 * @param keys the number of keys
 * @param hasBlocks whether its rows are in blocks
 * @param start no lower key belongs to the table; empty if the file must be asked
 */
public record TableEntry(
    long number,
    long tableBytes,
    int filterBytes,
    int tableCrc,
    long valuesBytes,
    int valuesCrc,
    long keys,
    boolean hasBlocks,
    ByteString start) {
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

  public String tableName() {
    return tableName(number);
  }

  public String valuesName() {
    return valuesName(number);
  }

  public boolean hasValues() {
    return valuesBytes > 0;
  }

  public List<String> names() {
    return hasValues() ? List.of(tableName(), valuesName()) : List.of(tableName());
  }

  public long bytes() {
    return tableBytes + valuesBytes;
  }

  /** The same contents under another name. */
  public TableEntry renumbered(long to) {
    return new TableEntry(
        to, tableBytes, filterBytes, tableCrc, valuesBytes, valuesCrc, keys, hasBlocks, start);
  }

  TableEntry startingAt(ByteString key) {
    return new TableEntry(
        number, tableBytes, filterBytes, tableCrc, valuesBytes, valuesCrc, keys, hasBlocks, key);
  }
}
