package io.flotilla.shardctrler.move;

import io.flotilla.shardctrler.command.CtrlCommand;
import java.util.function.Consumer;

/** Proposes commands to the controller's log. */
public interface CommandProposer {
  /**
   * Proposes {@code command}. {@code onOver} is called once, on the loop: true if it was applied
   * here, false if the log refused it or the outcome is unknown.
   */
  void propose(CtrlCommand command, Consumer<Boolean> onOver);
}
