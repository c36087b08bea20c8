package io.flotilla.shardctrler.state;

import io.flotilla.base.FeatureLevel;
import io.flotilla.shardctrler.users.RemovedNames;
import io.flotilla.shardctrler.users.UserRules;
import io.flotilla.shardctrler.users.UserTable;
import io.flotilla.v1.UserChange;
import java.util.List;

/** Applies {@link UserRules} to the controller's state. */
final class UserCommands {
  private UserCommands() {}

  static CtrlResult apply(ControllerState state, CtrlCommand.ChangeUser command) {
    UserTable users =
        state.users().atLeast(Seats.firstNumber(Seats.INCARNATION + state.rebuilds()));
    try {
      UserChange change = command.change();
      UserTable changed =
          command.isFourth()
              ? UserRules.apply(users, change)
              : UserRules.applyAtThirdLevel(users, change);
      boolean keepsNames = state.featureLevel() >= FeatureLevel.FIFTH;
      state.users = keepsNames ? RemovedNames.apply(users, change, changed) : changed;
      return new CtrlResult.Changed(
          state.users().version(), warnings(state.users(), change, keepsNames));
    } catch (UserRules.Refused refused) {
      return new CtrlResult.Refused(String.valueOf(refused.getMessage()));
    }
  }

  private static List<String> warnings(UserTable users, UserChange change, boolean keepsNames) {
    String name = change.getName();
    if (change.getRemove() && !keepsNames) {
      return List.of(
          "below feature level 5, the certificates for user:"
              + name
              + " log in again if a user of this name is added");
    }
    if (change.hasAdd() && users.find(name).orElseThrow().getBarsCertificates()) {
      return List.of(
          "a removed user had this name, so certificates for user:"
              + name
              + " are refused; use a password, a token or another name, or remove the user and add it"
              + " with --allow-certificates, which lets the old ones in too");
    }
    return List.of();
  }
}
