package io.flotilla.shardkv.redis.script;

import io.flotilla.lua.Script;
import io.flotilla.shardkv.redis.resp.Reply;

/** What has become of a script's source. Immutable. */
public sealed interface Program {
  /**
   * A script that can run.
   *
   * @param isReadOnly whether its first line has the flag {@code no-writes}
   * @param hasFlags whether it has such a line at all
   */
  record Compiled(Script script, String sha, boolean isReadOnly, boolean hasFlags)
      implements Program {}

  /** A source with an error. */
  record Invalid(Reply error) implements Program {}
}
