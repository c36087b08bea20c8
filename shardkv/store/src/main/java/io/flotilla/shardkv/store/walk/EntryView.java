package io.flotilla.shardkv.store.walk;

import java.util.Arrays;

/**
 * Shows an entry where it lies, in a page of memory or in a block of a table.
 *
 * <p>A merge moves each row several times in its life, and objects for the row's key, value and
 * version cost more than the move. So one view shows all entries of an {@link EntryWalk} in turn.
 * <b>It is valid only until the walk's next step</b>, which may overwrite the bytes. Not
 * thread-safe.
 */
public final class EntryView {
  private byte[] keys = {};
  private int keyFrom;
  private int keyTo;
  private boolean isPlain;
  private long counter;
  private byte[] values = {};
  private int valueFrom;
  private int valueTo;

  /** Shows the next entry by its key, which excludes the namespace and the kind. */
  public void showKey(byte[] bytes, int from, int to) {
    keys = bytes;
    keyFrom = from;
    keyTo = to;
    isPlain = false;
  }

  /** Adds the row of that key, if it {@link #isPlain}. */
  public void showPlain(long rowCounter, byte[] bytes, int from, int to) {
    isPlain = true;
    counter = rowCounter;
    values = bytes;
    valueFrom = from;
    valueTo = to;
  }

  /**
   * Whether it shows the whole row: one that has no lifetime, and whose value lies beside its key.
   * Of any other entry it shows only the key.
   */
  public boolean isPlain() {
    return isPlain;
  }

  public int keyBytes() {
    return keyTo - keyFrom;
  }

  public void copyKey(byte[] into, int at) {
    System.arraycopy(keys, keyFrom, into, at, keyBytes());
  }

  public long counter() {
    return counter;
  }

  public int valueBytes() {
    return valueTo - valueFrom;
  }

  public void copyValue(byte[] into, int at) {
    System.arraycopy(values, valueFrom, into, at, valueBytes());
  }

  int compareKeys(EntryView other) {
    return Arrays.compareUnsigned(keys, keyFrom, keyTo, other.keys, other.keyFrom, other.keyTo);
  }
}
