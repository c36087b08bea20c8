package io.flotilla.shardctrler.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.Secrets;
import io.flotilla.v1.Grant;
import io.flotilla.v1.PasswordHash;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserQuota;
import io.flotilla.v1.UserRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The change that brings back the users of a backup. */
final class UserRestoreTest {
  private final UserRecord root = user("root", Grant.Role.ADMIN, 1);
  private final UserRecord ada = user("ada", Grant.Role.READ, 2);

  @Test
  void usersComeBackWithTheirRightsAndSecrets() throws UserRules.Refused {
    UserTable table = UserRules.apply(UserTable.EMPTY, restore(ada, root));

    assertThat(table.list().getUsersList())
        .containsExactly(
            ada.toBuilder().setNumber(1).build(), root.toBuilder().setNumber(2).build());
  }

  @Test
  void usersOfTheClusterStayAndNumbersAreNotShared() throws UserRules.Refused {
    UserTable own = UserRules.apply(UserTable.EMPTY, restore(user("root", Grant.Role.ADMIN, 3)));

    UserTable table = UserRules.apply(own, restore(ada, root));

    assertThat(table.find("root")).isEqualTo(own.find("root"));
    assertThat(table.list().getUsersList()).extracting(UserRecord::getNumber).containsExactly(2, 1);
    assertThat(UserRules.apply(table, restore(ada, root)).list().getUsersList())
        .isEqualTo(table.list().getUsersList());
  }

  @Test
  void invalidListsAreRefused() {
    UserRecord withoutHashes = root.toBuilder().setPassword(PasswordHash.newBuilder()).build();
    for (UserChange invalid :
        List.of(
            restore(),
            restore(ada),
            restore(withoutHashes),
            restore(root.toBuilder().setQuota(UserQuota.newBuilder().setBytes(-1)).build()),
            restore(root, user("root", Grant.Role.ADMIN, 3)),
            restore(root, user("ada", Grant.Role.READ, 1)),
            restore(root, user("no name", Grant.Role.READ, 3)))) {
      assertThatThrownBy(() -> UserRules.apply(UserTable.EMPTY, invalid))
          .isInstanceOf(UserRules.Refused.class);
    }
    assertThatThrownBy(() -> UserRules.applyAtThirdLevel(UserTable.EMPTY, restore(root)))
        .hasMessageContaining("level 4");
  }

  private static UserChange restore(UserRecord... users) {
    return UserChange.newBuilder()
        .setRestore(UserList.newBuilder().addAllUsers(List.of(users)))
        .build();
  }

  private static UserRecord user(String name, Grant.Role role, int secret) {
    return UserRecord.newBuilder()
        .setName(name)
        .setNumber(1)
        .setMayBackUp(true)
        .setQuota(UserQuota.newBuilder().setBytes(secret))
        .addGrants(Grant.newBuilder().setRole(role))
        .setPassword(
            PasswordHash.newBuilder()
                .setIterations(Secrets.ROUNDS_MIN)
                .setSalt(ByteString.copyFromUtf8(("" + secret).repeat(16)))
                .setHash(ByteString.copyFromUtf8(("" + secret).repeat(32))))
        .addTokens(
            Secrets.describe(
                Secrets.newToken(new Random(secret)), Instant.EPOCH, Duration.ofDays(1)))
        .build();
  }
}
