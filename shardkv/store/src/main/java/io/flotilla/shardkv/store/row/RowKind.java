package io.flotilla.shardkv.store.row;

/** The tables of a namespace, in the order in which they sort. */
public enum RowKind {
  /** Client data. */
  DATA((byte) 1),
  /** The recent operations and answers of sessions. */
  SESSION((byte) 2),
  /** The keys changed since the export began, by modification counter. */
  CHANGE((byte) 3),
  /** An index of the rows with a limited lifetime. */
  EXPIRY((byte) 4);

  private final byte code;

  RowKind(byte code) {
    this.code = code;
  }

  /** The code in files and table keys; never changes. */
  public byte code() {
    return code;
  }

  public static RowKind ofCode(byte code) {
    return values()[code - DATA.code];
  }
}
