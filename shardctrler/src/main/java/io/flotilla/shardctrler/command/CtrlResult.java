package io.flotilla.shardctrler.command;

import java.util.List;

/** The result of applying a {@link CtrlCommand}. */
public sealed interface CtrlResult {
  /**
   * The command succeeded.
   *
   * @param version the map version that contains the change
   * @param warnings human-readable lines
   */
  record Changed(long version, List<String> warnings) implements CtrlResult {
    public Changed {
      warnings = List.copyOf(warnings);
    }
  }

  /**
   * The command is invalid in the current state and changed nothing.
   *
   * @param reason one human-readable line
   */
  record Refused(String reason) implements CtrlResult {}

  /** A block of session ids is reserved. */
  record Leased(long block) implements CtrlResult {}
}
