package io.flotilla.bench.load;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** What one operation of a load does; each counts once, however many calls it takes. */
enum Step {
  READ("get"),
  UPDATE("put"),
  SCAN("scan"),
  /** Puts a key that was not there. */
  INSERT("insert"),
  /** Reads a key, then puts it. */
  READ_MODIFY_WRITE("rmw"),
  /** Puts two keys of one group in one transaction. */
  TXN_LOCAL("txn-local"),
  /** Puts two keys of different groups in one transaction. */
  TXN_CROSS("txn-cross"),
  /** Reads two accounts and writes both if they are unchanged; repeated after a conflict. */
  TRANSFER("transfer");

  private final String word;

  Step(String word) {
    this.word = word;
  }

  /** The step with this word, or with the name that YCSB has for it, such as {@code update}. */
  static Step named(String text) {
    for (Step step : values()) {
      if (step.word.equalsIgnoreCase(text)
          || step.name().equals(text.toUpperCase(Locale.ROOT).replace('-', '_'))) {
        return step;
      }
    }
    throw new IllegalArgumentException(
        "--mix has the unknown operation '"
            + text
            + "': choose from "
            + Arrays.stream(values()).map(Step::word).collect(Collectors.joining(", ")));
  }

  /** The name in a mix and in the results. */
  String word() {
    return word;
  }

  boolean isTransaction() {
    return this == TXN_LOCAL || this == TXN_CROSS || this == TRANSFER;
  }

  /** Whether its cost depends on the size of the values that are already stored. */
  boolean readsValues() {
    return this == READ || this == SCAN || this == READ_MODIFY_WRITE;
  }
}
