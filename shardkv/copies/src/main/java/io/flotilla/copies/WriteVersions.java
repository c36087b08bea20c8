package io.flotilla.copies;

import io.flotilla.v1.KeyValue;

/**
 * Tells a write from a rewrite, in which the server has changed only a key's deadline. Both give
 * the key a new version. Pure.
 */
public final class WriteVersions {
  private WriteVersions() {}

  /** The version of the last write of a scanned key. */
  public static long writtenVersion(KeyValue row) {
    return isRewritten(row) ? row.getWrittenVersion() : row.getVersion();
  }

  public static boolean isRewritten(KeyValue row) {
    return row.getWrittenVersion() != 0;
  }
}
