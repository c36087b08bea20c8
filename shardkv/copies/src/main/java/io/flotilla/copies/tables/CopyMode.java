package io.flotilla.copies.tables;

/** What a restore or an import does to the live keys that it selects. */
public enum CopyMode {
  /** They all stay as they are. */
  ADD_MISSING,
  /** Those that have a record are replaced. */
  OVERWRITE,
  /** They are replaced or deleted, unless they have a lease. */
  REPLACE,
  /** They are all replaced or deleted, and no client writes meanwhile. */
  REPLACE_ALL;

  boolean deletesOthers() {
    return this == REPLACE || this == REPLACE_ALL;
  }
}
