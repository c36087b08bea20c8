package io.flotilla.copies.backup;

import java.time.Duration;

/**
 * Which good backups of a series stay. A backup is deleted only if both bounds allow it.
 *
 * @param count the newest so many stay
 * @param age those stay that a restore to a time this long ago needs; zero for no such bound
 */
public record Retention(int count, Duration age) {
  /** Only the newest so many stay. */
  public static Retention newest(int count) {
    return new Retention(count, Duration.ZERO);
  }
}
