package io.flotilla.deploy.config;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Which known word a misspelt one is nearest to. */
public final class Spelling {
  static final int TYPO_EDITS_MAX = 2;

  /** A longer word resembles nothing, and would take long to compare. */
  private static final int COMPARED_CHARS_MAX = 100;

  private Spelling() {}

  /** The first of the known words with the least distance. */
  public static String nearest(String word, List<String> known) {
    String start = word.substring(0, Math.min(word.length(), COMPARED_CHARS_MAX));
    return known.stream().min(Comparator.comparingInt(each -> distance(start, each))).orElse("");
  }

  /** Asks whether a near word was meant, or else lists all known ones after {@code heading}. */
  public static String advice(String word, List<String> known, String heading) {
    String lower = word.toLowerCase(Locale.ROOT);
    String nearest = nearest(lower, known);
    return distance(lower, nearest) <= TYPO_EDITS_MAX
        ? "did you mean '" + nearest + "'?"
        : heading + " " + String.join(", ", known);
  }

  /** Insertions, deletions and replacements that make one word of the other. */
  public static int distance(String left, String right) {
    int[] above = new int[right.length() + 1];
    for (int j = 0; j <= right.length(); j++) {
      above[j] = j;
    }
    for (int i = 1; i <= left.length(); i++) {
      int[] row = new int[right.length() + 1];
      row[0] = i;
      for (int j = 1; j <= right.length(); j++) {
        int replaced = above[j - 1] + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
      }
      above = row;
    }
    return above[right.length()];
  }
}
