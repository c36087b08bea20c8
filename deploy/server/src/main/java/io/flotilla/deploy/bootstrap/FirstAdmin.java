package io.flotilla.deploy.bootstrap;

import io.flotilla.client.AdminClient;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserChange;

/** Turns users on in a new cluster. One thread. */
public final class FirstAdmin {
  public static final String DEFAULT_NAME = "admin";

  private FirstAdmin() {}

  /**
   * Adds the first admin, and returns whether it did. A cluster that has had a group stays as it
   * is: a repeated {@code init} must not lock out its clients.
   */
  public static boolean create(AdminClient admin, String name) {
    if (Waits.answer(admin.query(-1)).version() > 0
        || Waits.answer(admin.users()).getUsersCount() > 0) {
      return false;
    }
    Waits.answer(
        admin.changeUser(
            UserChange.newBuilder()
                .setName(name)
                .setAdd(
                    UserChange.Add.newBuilder()
                        .addGrants(Grant.newBuilder().setRole(Grant.Role.ADMIN)))
                .build()));
    return true;
  }
}
