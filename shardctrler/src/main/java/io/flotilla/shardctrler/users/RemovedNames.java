package io.flotilla.shardctrler.users;

import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the certificates of a removed user from logging in as a later user of the same name. A
 * certificate holds only the name, so that user takes none unless an admin allows it. These rules
 * hold from feature level 5 on. Pure.
 */
public final class RemovedNames {
  /** The oldest names are forgotten beyond this. */
  static final int NAMES_MAX = 4_096;

  private RemovedNames() {}

  /** Completes {@code after}, which {@link UserRules} has made of {@code before} by the change. */
  public static UserTable apply(UserTable before, UserChange change, UserTable after) {
    Set<String> removed = new LinkedHashSet<>(change.getRestore().getRemovedNamesList());
    removed.addAll(before.list().getRemovedNamesList());
    if (change.getRemove()) {
      removed.add(change.getName());
    }
    UserList.Builder next = after.list().toBuilder().clearRemovedNames();
    for (UserRecord.Builder user : next.getUsersBuilderList()) {
      boolean wasRemoved = removed.remove(user.getName());
      if (before.find(user.getName()).isEmpty()) {
        // SAFETY old-certificates-stay-out: whoever kept one would get the new user's rights
        user.setBarsCertificates(barsCertificates(user.getName(), wasRemoved, change));
      }
    }
    return new UserTable(next.addAllRemovedNames(newest(removed, next.build())).build());
  }

  /** A restored user is the saved one again, with the logins that it had. */
  private static boolean barsCertificates(String name, boolean wasRemoved, UserChange change) {
    return change.hasAdd()
        ? wasRemoved && !change.getAdd().getAllowCertificates()
        : change.getRestore().getUsersList().stream()
            .anyMatch(saved -> saved.getBarsCertificates() && saved.getName().equals(name));
  }

  /** As many of the last names as fit beside the users. */
  private static List<String> newest(Set<String> removed, UserList users) {
    List<String> names = new ArrayList<>(removed);
    int room = UserRules.TABLE_BYTES_MAX - users.getSerializedSize();
    int first = names.size();
    while (first > 0 && names.size() - first < NAMES_MAX) {
      room -=
          UserList.newBuilder().addRemovedNames(names.get(first - 1)).build().getSerializedSize();
      if (room < 0) {
        break;
      }
      first--;
    }
    return names.subList(first, names.size());
  }
}
