package io.flotilla.deploy.residents;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserRecord;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Keeps each value as the one prefix that a user may read. The nodes enforce exactly that. */
final class Users extends MapResident {
  /** Those who try to read: one whose right changes after the backup, and one who is removed. */
  static final List<String> VISITORS = List.of(CHANGING, BRIEF + 1);

  private static final String PREFIX = Home.PREFIX + "users/";

  @Override
  void put(Home home, String name, String value) {
    Grant grant =
        Grant.newBuilder().setRole(Grant.Role.READ).setPrefix(copyFromUtf8(PREFIX + value)).build();
    String earlier = grants(home).get(name);
    if (earlier == null) {
      UserChange.Add.Builder add = UserChange.Add.newBuilder().setAllowCertificates(true);
      change(home, name, UserChange.newBuilder().setAdd(add.addGrants(grant)));
    } else {
      change(home, name, UserChange.newBuilder().setRevoke(copyFromUtf8(PREFIX + earlier)));
      change(home, name, UserChange.newBuilder().setGrant(grant));
    }
  }

  @Override
  void delete(Home home, String name) {
    change(home, name, UserChange.newBuilder().setRemove(true));
  }

  @Override
  public void noteFlushed() {}

  @Override
  SortedMap<String, String> read(Home home) {
    SortedMap<String, String> grants = grants(home);
    for (String name : VISITORS) {
      FlotillaClient visitor = home.login().apply(name);
      for (String value : List.of("v1", "v2")) {
        Optional<FlotillaException.Code> failure = home.failureOf(visitor.get(PREFIX + value));
        if (value.equals(grants.get(name))) {
          assertThat(failure).as("%s reads %s", name, value).isEmpty();
        } else {
          assertThat(failure.orElse(null))
              .as("%s reads %s", name, value)
              .isIn(
                  FlotillaException.Code.PERMISSION_DENIED, FlotillaException.Code.UNAUTHENTICATED);
        }
      }
    }
    return grants;
  }

  private static SortedMap<String, String> grants(Home home) {
    SortedMap<String, String> values = new TreeMap<>();
    for (UserRecord user : home.await(home.client().admin().users()).getUsersList()) {
      user.getGrantsList().stream()
          .map(grant -> grant.getPrefix().toStringUtf8())
          .filter(prefix -> prefix.startsWith(PREFIX))
          .forEach(prefix ->
              values.merge(user.getName(), prefix.substring(PREFIX.length()), String::concat));
    }
    return values;
  }

  private static void change(Home home, String name, UserChange.Builder change) {
    home.await(home.client().admin().changeUser(change.setName(name).build()));
  }
}
