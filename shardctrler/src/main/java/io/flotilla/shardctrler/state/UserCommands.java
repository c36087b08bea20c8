package io.flotilla.shardctrler.state;

import io.flotilla.shardctrler.users.UserRules;
import io.flotilla.shardctrler.users.UserTable;
import java.util.List;

/** Applies {@link UserRules} to the controller's state. */
final class UserCommands {
  private UserCommands() {}

  static CtrlResult apply(ControllerState state, CtrlCommand.ChangeUser command) {
    UserTable users =
        state.users().atLeast(Seats.firstNumber(Seats.INCARNATION + state.rebuilds()));
    try {
      state.users =
          command.isFourth()
              ? UserRules.apply(users, command.change())
              : UserRules.applyAtThirdLevel(users, command.change());
      return new CtrlResult.Changed(state.users().version(), List.of());
    } catch (UserRules.Refused refused) {
      return new CtrlResult.Refused(String.valueOf(refused.getMessage()));
    }
  }
}
