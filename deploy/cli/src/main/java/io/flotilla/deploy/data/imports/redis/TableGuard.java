package io.flotilla.deploy.data.imports.redis;

import io.flotilla.copies.line.JsonLine;
import java.io.IOException;

/** Keeps the indexes of the cluster's tables true, if the source has keys that are named so. */
public interface TableGuard {
  /** Takes the next record, under the key to which it would be written. */
  void note(JsonLine.Change record);

  /** Follows the last note. It ends the command if the user has not accepted a mix. */
  void planMix();

  /** Comes before the first write. */
  void begin();

  /** Comes after the last write. */
  void end() throws IOException;
}
