package io.flotilla.copies.restore;

/** What a restore does only if the user has asked for exactly that. */
public enum RestoreRisk {
  /** It restores a marked or partial backup. */
  INCOMPLETE_BACKUP,
  /** It writes a whole backup into a cluster that holds data. */
  OVERWRITE,
  /** It deletes all keys of a prefix, because the backup has none of them. */
  EMPTY_BACKUP,
  /** It closes a running cluster to all clients while it replaces all keys. */
  OUTAGE,
  /** It mixes saved and live keys of a table, whose indexes must then be built again. */
  UNREADY_INDEXES
}
