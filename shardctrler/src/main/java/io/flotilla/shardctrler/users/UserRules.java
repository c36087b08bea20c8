package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.Secrets;
import io.flotilla.v1.Grant;
import io.flotilla.v1.PasswordHash;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserListOrBuilder;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Applies a change to the users. Pure. */
public final class UserRules {
  /** A session id has ten bits for its user's number. */
  static final int USERS_MAX = 1_000;

  static final int GRANTS_MAX = 64;
  static final int TOKENS_MAX = 32;

  /** Nodes receive the whole table in one message. */
  public static final int TABLE_BYTES_MAX = 1 << 20;

  private static final int THIRD_ROUNDS = 210_000;

  private UserRules() {}

  /** The change is invalid for these users. */
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }
  }

  /** Whether {@code change} may end a login or a right that holds in {@code table}. */
  public static boolean mayTakeAway(UserTable table, UserChange change) {
    return switch (change.getChangeCase()) {
      case ADD, TOKEN, RESTORE, QUOTA -> false;
      case MAY_BACK_UP -> !change.getMayBackUp();
      case GRANT ->
          table.find(change.getName()).stream()
              .flatMap(user -> user.getGrantsList().stream())
              .anyMatch(old -> old.getPrefix().equals(change.getGrant().getPrefix()));
      default -> true;
    };
  }

  /** Whether only the rules of feature level 4 can make this change. */
  public static boolean needsFourthLevel(UserChange change) {
    PasswordHash hash = change.hasAdd() ? change.getAdd().getPassword() : change.getPassword();
    return change.hasMayBackUp()
        || change.hasRestore()
        || !change.getOldSalt().isEmpty()
        || hash.getIterations() > THIRD_ROUNDS;
  }

  /** The next version of the table, by the rules of feature level 3. */
  public static UserTable applyAtThirdLevel(UserTable table, UserChange change) throws Refused {
    // A leader of that level passes on the fields that it does not know, and ignores them.
    UserChange known = change.toBuilder().clearOldSalt().build();
    // SAFETY old-user-changes-keep-their-rules: replicas of two releases would hold different users
    require(!needsFourthLevel(known), "this change needs feature level 4");
    return apply(table, known);
  }

  /** The next version of the table. */
  public static UserTable apply(UserTable table, UserChange change) throws Refused {
    if (change.hasRestore()) {
      return restore(table, change.getRestore());
    }
    String name = change.getName();
    require(Secrets.isName(name), Secrets.NAME_RULE);
    UserList.Builder next = table.list().toBuilder().clearUsers().setVersion(table.version() + 1);
    List<UserRecord> users = new ArrayList<>(table.list().getUsersList());
    boolean existed = users.removeIf(user -> user.getName().equals(name));
    if (change.hasAdd()) {
      require(!existed, "user " + name + " exists already");
      require(users.size() < USERS_MAX, "a cluster has at most " + USERS_MAX + " users");
      next.setLastNumber(freeNumber(table.list()));
      users.add(
          changed(
              table,
              UserRecord.newBuilder().setName(name).setNumber(next.getLastNumber()),
              change));
    } else {
      require(existed, "there is no user " + name);
      if (!change.getRemove()) {
        users.add(changed(table, table.find(name).orElseThrow().toBuilder(), change));
      }
    }
    // SAFETY an-admin-remains: no user could change the users again, and no users means full access
    if (users.stream().noneMatch(UserRules::isAdmin)) {
      throw new Refused(
          table.isEmpty()
              ? "the first user must be an admin of the cluster; add it with --admin"
              : name + " is the last admin of the cluster; add another one first");
    }
    return sorted(table, next, users);
  }

  /**
   * Adds the saved users by the rules for any new user. A user that the cluster has stays as it is,
   * so the admin who restores keeps its login, and a repetition changes nobody.
   */
  private static UserTable restore(UserTable table, UserList saved) throws Refused {
    UserList.Builder next = table.list().toBuilder().setVersion(table.version() + 1);
    Set<String> names = new TreeSet<>();
    Set<ByteString> tokens = new TreeSet<>(KeyOrder.UNSIGNED);
    for (UserRecord old : saved.getUsersList()) {
      require(Secrets.isName(old.getName()), Secrets.NAME_RULE);
      require(names.add(old.getName()), "user " + old.getName() + " is listed twice");
      for (UserToken token : old.getTokensList()) {
        require(tokens.add(token.getHash()), "a token is listed twice");
      }
      if (table.find(old.getName()).isEmpty()) {
        require(next.getUsersCount() < USERS_MAX, "a cluster has at most " + USERS_MAX + " users");
        next.setLastNumber(freeNumber(next));
        next.addUsers(restored(table, old).setNumber(next.getLastNumber()));
      }
    }
    List<UserRecord> users = new ArrayList<>(next.getUsersList());
    require(
        users.stream().anyMatch(UserRules::isAdmin), "no user would be an admin of the cluster");
    return sorted(table, next.clearUsers(), users);
  }

  private static UserRecord.Builder restored(UserTable table, UserRecord old) throws Refused {
    UserRecord.Builder user =
        UserRecord.newBuilder().setName(old.getName()).setMayBackUp(old.getMayBackUp());
    require(old.getGrantsCount() <= GRANTS_MAX, "a user has at most " + GRANTS_MAX + " grants");
    for (Grant grant : old.getGrantsList()) {
      grant(user, grant);
    }
    if (old.hasPassword()) {
      setPassword(user, old.getPassword());
    }
    for (UserToken token : old.getTokensList()) {
      addToken(table, user, token);
    }
    UserQuotaRules.set(user, old.getQuota());
    return user;
  }

  private static UserTable sorted(UserTable table, UserList.Builder next, List<UserRecord> users)
      throws Refused {
    users.sort(Comparator.comparing(UserRecord::getName));
    UserList list = next.addAllUsers(users).build();
    require(
        list.getSerializedSize() <= Math.max(TABLE_BYTES_MAX, table.list().getSerializedSize()),
        "all users together may take at most 1 MiB");
    return new UserTable(list);
  }

  static boolean isAdmin(UserRecord user) {
    return UserTable.allows(user, Access.Role.ADMIN, ByteString.EMPTY);
  }

  private static UserRecord changed(UserTable table, UserRecord.Builder user, UserChange change)
      throws Refused {
    // SAFETY own-password-is-replaced-once: a thief's late change would undo an admin's reset
    require(
        change.getOldSalt().isEmpty() || change.getOldSalt().equals(user.getPassword().getSalt()),
        "the password of " + user.getName() + " was changed meanwhile");
    switch (change.getChangeCase()) {
      case ADD -> {
        // Repeated grants count too, or they could push others out of the audit line.
        require(
            change.getAdd().getGrantsCount() <= GRANTS_MAX,
            "a user has at most " + GRANTS_MAX + " grants");
        for (Grant grant : change.getAdd().getGrantsList()) {
          grant(user, grant);
        }
        if (change.getAdd().hasPassword()) {
          setPassword(user, change.getAdd().getPassword());
        }
      }
      case GRANT -> grant(user, change.getGrant());
      case REVOKE ->
          require(
              revoke(user, change.getRevoke()),
              user.getName() + " has no grant on exactly this prefix");
      case PASSWORD -> setPassword(user, change.getPassword());
      case REMOVE_PASSWORD -> {
        require(change.getRemovePassword(), "the request names no change");
        user.clearPassword();
      }
      case TOKEN -> addToken(table, user, change.getToken());
      case REVOKE_TOKEN ->
          require(
              dropTokens(user, token -> token.getId().equals(change.getRevokeToken())),
              user.getName() + " has no token with this id");
      case MAY_BACK_UP -> user.setMayBackUp(change.getMayBackUp());
      case QUOTA -> UserQuotaRules.set(user, change.getQuota());
      case REMOVE, RESTORE, CHANGE_NOT_SET -> throw new Refused("the request names no change");
    }
    return user.build();
  }

  private static void grant(UserRecord.Builder user, Grant grant) throws Refused {
    require(
        grant.getRoleValue() >= Grant.Role.READ_VALUE
            && grant.getRoleValue() <= Grant.Role.ADMIN_VALUE,
        "a role is read, write or admin");
    require(
        grant.getPrefix().size() <= KeyLimits.KEY_BYTES_MAX, "the prefix is longer than any key");
    revoke(user, grant.getPrefix());
    require(user.getGrantsCount() < GRANTS_MAX, "a user has at most " + GRANTS_MAX + " grants");
    user.addGrants(Grant.newBuilder().setRole(grant.getRole()).setPrefix(grant.getPrefix()));
  }

  private static boolean revoke(UserRecord.Builder user, ByteString prefix) {
    List<Grant> grants = new ArrayList<>(user.getGrantsList());
    boolean isFound = grants.removeIf(grant -> grant.getPrefix().equals(prefix));
    user.clearGrants().addAllGrants(grants);
    return isFound;
  }

  private static void setPassword(UserRecord.Builder user, PasswordHash hash) throws Refused {
    require(
        Secrets.isWellFormed(hash),
        "a password hash has 32 bytes, a salt of 16 and 210000 to 2100000 iterations");
    user.setPassword(hash);
  }

  private static void addToken(UserTable table, UserRecord.Builder user, UserToken token)
      throws Refused {
    require(
        Secrets.isWellFormed(token),
        "a token needs an id of 8 hex digits, a hash of 32 bytes and an expiry after its issue");
    require(table.ownerOf(token.getHash()).isEmpty(), "this token exists already");
    dropTokens(user, old -> old.getExpiresMillis() <= token.getIssuedMillis());
    require(
        user.getTokensCount() < TOKENS_MAX,
        "a user has at most " + TOKENS_MAX + " tokens; revoke one first");
    user.addTokens(token);
  }

  private static boolean dropTokens(UserRecord.Builder user, Predicate<UserToken> isDropped) {
    List<UserToken> tokens = new ArrayList<>(user.getTokensList());
    boolean isFound = tokens.removeIf(isDropped);
    user.clearTokens().addAllTokens(tokens);
    return isFound;
  }

  /** Numbers rotate, so that a removed user's sessions can expire before its number is reused. */
  private static int freeNumber(UserListOrBuilder list) {
    BitSet used = new BitSet();
    list.getUsersList().forEach(user -> used.set(user.getNumber()));
    int next = used.nextClearBit(list.getLastNumber() + 1);
    return next <= USERS_MAX ? next : used.nextClearBit(1);
  }

  private static void require(boolean condition, String reason) throws Refused {
    if (!condition) {
      throw new Refused(reason);
    }
  }
}
