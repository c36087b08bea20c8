package io.flotilla.shardctrler.state;

import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.users.RemovedNames;
import io.flotilla.shardctrler.users.UserQuotaRules;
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
      // Replicas of release 0.5 know no quotas, and all replicas must hold the same users.
      UserChange change =
          state.featureLevel() >= ReplayedLevels.QUOTAS
              ? command.change()
              : UserQuotaRules.withoutQuotas(command.change());
      UserTable changed =
          command.isFourth()
              ? UserRules.apply(users, change)
              : UserRules.applyAtThirdLevel(users, change);
      boolean keepsNames = state.featureLevel() >= ReplayedLevels.REMOVED_USER_NAMES;
      state.users = keepsNames ? RemovedNames.apply(users, change, changed) : changed;
      return new CtrlResult.Changed(
          state.users().version(),
          change.equals(command.change())
              ? warnings(state.users(), change, keepsNames)
              : List.of("the users have lost their quotas, which need feature level 6"));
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
              + " are rejected; use a password, a token or another name, or remove the user"
              + " and add it with --allow-certificates, which lets the old ones in too");
    }
    return change.hasQuota() || change.hasGrant()
        ? UserQuotaRules.overlaps(users, name)
        : List.of();
  }
}
