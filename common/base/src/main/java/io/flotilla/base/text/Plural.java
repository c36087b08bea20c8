package io.flotilla.base.text;

/** Writes a count with its noun, so that no message says "1 keys". Pure. */
public final class Plural {
  private Plural() {}

  /** For a noun whose plural adds an s. */
  public static String of(long count, String noun) {
    return of(count, noun, noun + "s");
  }

  /** For other words, such as "key was" and "keys were". */
  public static String of(long count, String one, String many) {
    return count + " " + (count == 1 ? one : many);
  }
}
