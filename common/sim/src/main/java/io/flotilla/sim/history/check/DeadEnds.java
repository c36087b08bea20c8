package io.flotilla.sim.history.check;

import java.util.Arrays;

/**
 * A cache of configurations from which no order can be completed. It compares exactly, and ignores
 * new entries when full.
 *
 * <p>A configuration has two parts. The first is the state and the remaining certain jobs, and must
 * match exactly. The second counts the used jobs of unknown outcome, as pairs of type and count. A
 * configuration that has used at least as many as a dead end is a dead end too, because it has
 * fewer choices. Without this rule, a history with many unknown outcomes would be searched once for
 * every such count.
 */
final class DeadEnds {
  private static final int NEXT = 0;
  private static final int LEFT_LENGTH = 1;
  private static final int LENGTH = 2;
  private static final int HEADER = 3;

  private final int intsMax;

  /**
   * The entries in sequence: a link to the next one with the same first part, two lengths, the
   * ints.
   */
  private int[] ints = new int[1 << 10];

  private int used = 1;
  private int[] slots = new int[1 << 8];
  private int count;

  DeadEnds(int intsMax) {
    this.intsMax = intsMax;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /**
   * Whether a configuration is a known dead end.
   *
   * @param leftLength the length of its first part
   * @param length its total length
   */
  boolean contains(int[] configuration, int leftLength, int length) {
    int entry = slots[slot(configuration, leftLength)];
    while (entry != 0) {
      if (usesNoMore(entry, configuration, leftLength, length)) {
        return true;
      }
      entry = ints[entry + NEXT];
    }
    return false;
  }

  void add(int[] configuration, int leftLength, int length) {
    int needed = used + HEADER + length;
    if (needed > intsMax) {
      return;
    }
    if (needed > ints.length) {
      long doubled = Math.min(intsMax, 2L * ints.length);
      ints = Arrays.copyOf(ints, (int) Math.max(doubled, needed));
    }
    int slot = slot(configuration, leftLength);
    ints[used + NEXT] = slots[slot];
    ints[used + LEFT_LENGTH] = leftLength;
    ints[used + LENGTH] = length;
    System.arraycopy(configuration, 0, ints, used + HEADER, length);
    count += slots[slot] == 0 ? 1 : 0;
    slots[slot] = used;
    used = needed;
    if (count * 2 > slots.length) {
      rehash();
    }
  }

  /** Whether each pair of the entry is matched by one of the configuration that is no smaller. */
  private boolean usesNoMore(int entry, int[] configuration, int leftLength, int length) {
    int at = leftLength;
    int end = entry + HEADER + ints[entry + LENGTH];
    for (int pair = entry + HEADER + leftLength; pair < end; pair += 2) {
      while (at < length && configuration[at] < ints[pair]) {
        at += 2;
      }
      boolean matched = at < length && configuration[at] == ints[pair];
      if (!matched || configuration[at + 1] < ints[pair + 1]) {
        return false;
      }
    }
    return true;
  }

  /** The slot of the entries with this first part, or the free slot for them. */
  private int slot(int[] configuration, int leftLength) {
    int mask = slots.length - 1;
    int slot = hash(configuration, 0, leftLength) & mask;
    while (slots[slot] != 0 && !isLeftAt(slots[slot], configuration, leftLength)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private boolean isLeftAt(int entry, int[] configuration, int leftLength) {
    int start = entry + HEADER;
    return ints[entry + LEFT_LENGTH] == leftLength
        && Arrays.equals(ints, start, start + leftLength, configuration, 0, leftLength);
  }

  private void rehash() {
    int[] old = slots;
    slots = new int[old.length * 2];
    int mask = slots.length - 1;
    for (int entry : old) {
      if (entry != 0) {
        int slot = hash(ints, entry + HEADER, ints[entry + LEFT_LENGTH]) & mask;
        while (slots[slot] != 0) {
          slot = (slot + 1) & mask;
        }
        slots[slot] = entry;
      }
    }
  }

  private static int hash(int[] from, int start, int length) {
    long hash = length;
    for (int i = start; i < start + length; i++) {
      hash = (hash ^ from[i]) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return (int) hash;
  }
}
