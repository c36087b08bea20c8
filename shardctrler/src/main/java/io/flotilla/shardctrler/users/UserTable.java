package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.tls.CertificateNames;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** One version of all users, indexed by name and token. Immutable. */
public final class UserTable {
  /** A cluster without users. */
  public static final UserTable EMPTY = new UserTable(UserList.getDefaultInstance());

  private final UserList list;
  private final TreeMap<String, UserRecord> byName = new TreeMap<>();
  private final TreeMap<ByteString, String> byToken = new TreeMap<>(KeyOrder.UNSIGNED);

  UserTable(UserList list) {
    this.list = list;
    for (UserRecord user : list.getUsersList()) {
      byName.put(user.getName(), user);
      user.getTokensList().forEach(token -> byToken.put(token.getHash(), user.getName()));
    }
  }

  /** Reads what a node has written with {@link #encode}. */
  public static UserTable decode(ByteString bytes) {
    try {
      return new UserTable(UserList.parseFrom(bytes));
    } catch (InvalidProtocolBufferException malformed) {
      throw new AssertionError("a verified table of users does not parse", malformed);
    }
  }

  /** Includes the hashes. {@link #EMPTY} has no bytes. */
  public ByteString encode() {
    return list.toByteString();
  }

  /** Grows with every change. */
  public long version() {
    return list.getVersion();
  }

  /** Whether the cluster has never had a user. */
  public boolean isEmpty() {
    return byName.isEmpty();
  }

  /** The same users with a version of at least {@code floor}. */
  public UserTable atLeast(long floor) {
    return version() >= floor ? this : new UserTable(list.toBuilder().setVersion(floor).build());
  }

  /** The users without salts and hashes. */
  public UserList listing() {
    return withoutHashes(list.toBuilder());
  }

  /** The same with only the user whose certificate would have this common name, if there is one. */
  public UserList listing(String commonName) {
    UserList.Builder shown = UserList.newBuilder().setVersion(version());
    CertificateNames.userOf(commonName).flatMap(this::find).ifPresent(shown::addUsers);
    return withoutHashes(shown);
  }

  private static UserList withoutHashes(UserList.Builder shown) {
    for (UserRecord.Builder user : shown.getUsersBuilderList()) {
      if (user.hasPassword()) {
        user.getPasswordBuilder().clearSalt().clearHash();
      }
      user.getTokensBuilderList().forEach(token -> token.clearHash());
    }
    return shown.build();
  }

  UserList list() {
    return list;
  }

  List<UserRecord> withQuotas() {
    return list.getUsersList().stream().filter(UserRecord::hasQuota).toList();
  }

  /** The user of this name. */
  public Optional<UserRecord> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  Optional<UserRecord> ownerOf(ByteString tokenHash) {
    return Optional.ofNullable(byToken.get(tokenHash)).flatMap(this::find);
  }

  static boolean allows(UserRecord user, Access.Role role, ByteString prefix) {
    int needed =
        switch (role) {
          case READ -> Grant.Role.READ_VALUE;
          case WRITE -> Grant.Role.WRITE_VALUE;
          case ADMIN -> Grant.Role.ADMIN_VALUE;
        };
    for (Grant grant : user.getGrantsList()) {
      if (grant.getRoleValue() >= needed && prefix.startsWith(grant.getPrefix())) {
        return true;
      }
    }
    return false;
  }
}
