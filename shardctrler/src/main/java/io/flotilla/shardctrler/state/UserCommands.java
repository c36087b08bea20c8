package io.flotilla.shardctrler.state;

import io.flotilla.shardctrler.users.UserRules;
import io.flotilla.v1.UserChange;
import java.util.List;

/** Applies {@link UserRules} to the controller's state. */
final class UserCommands {
  private UserCommands() {}

  static CtrlResult apply(ControllerState state, UserChange change) {

    try {
      state.users =
          UserRules.apply(
              state.users().atLeast(Seats.firstNumber(Seats.INCARNATION + state.rebuilds())),
              change);
      return new CtrlResult.Changed(state.users().version(), List.of());
    } catch (UserRules.Refused refused) {
      return new CtrlResult.Refused(String.valueOf(refused.getMessage()));
    }
  }
}
