package io.flotilla.shardctrler.users;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserQuota;
import io.flotilla.v1.UserRecord;
import java.util.ArrayList;
import java.util.List;

/** What a quota covers, and how it is changed. Pure. */
public final class UserQuotaRules {
  private UserQuotaRules() {}

  /** The prefixes that a user may write, without those that lie within another of them. */
  static List<ByteString> prefixesOf(UserRecord user) {
    List<ByteString> outermost = new ArrayList<>();
    for (ByteString prefix :
        user.getGrantsList().stream()
            .filter(grant -> grant.getRoleValue() >= Grant.Role.WRITE_VALUE)
            .map(Grant::getPrefix)
            .sorted(KeyOrder.UNSIGNED)
            .toList()) {
      if (outermost.isEmpty() || !prefix.startsWith(Iterables.getLast(outermost))) {
        outermost.add(prefix);
      }
    }
    return outermost;
  }

  /** Sets the limits that {@code change} has. A limit of 0 is not stored. */
  static void set(UserRecord.Builder user, UserQuota change) throws UserRules.Refused {
    UserQuota merged = user.getQuota().toBuilder().mergeFrom(change).build();
    if (merged.getBytes() < 0 || merged.getRequestsPerSecond() < 0) {
      throw new UserRules.Refused("a quota is below 2^63 bytes and 2^31 requests/s");
    }
    user.clearQuota();
    if (merged.getBytes() > 0) {
      user.getQuotaBuilder().setBytes(merged.getBytes());
    }
    if (merged.getRequestsPerSecond() > 0) {
      user.getQuotaBuilder().setRequestsPerSecond(merged.getRequestsPerSecond());
    }
  }

  /** The change as a node of feature level 5 reads it. */
  public static UserChange withoutQuotas(UserChange change) {
    UserChange.Builder known = change.toBuilder().clearQuota();
    if (known.hasRestore()) {
      known.getRestoreBuilder().getUsersBuilderList().forEach(UserRecord.Builder::clearQuota);
    }
    return known.build();
  }

  /**
   * Warns if a user shares keys with others, and a quota counts them. Admins of the cluster share
   * all keys.
   */
  public static List<String> overlaps(UserTable table, String name) {
    UserRecord user = table.find(name).orElseThrow();
    List<ByteString> own = prefixesOf(user);
    List<String> others =
        table.list().getUsersList().stream()
            .filter(other -> user.getQuota().hasBytes() || other.getQuota().hasBytes())
            .filter(other -> !other.getName().equals(name) && !UserRules.isAdmin(other))
            .filter(other -> prefixesOf(other).stream().anyMatch(prefix -> meets(prefix, own)))
            .map(UserRecord::getName)
            .toList();
    return others.isEmpty()
        ? List.of()
        : List.of(
            name
                + " shares keys with the users "
                + others
                + "; such a key counts for the quota of every user who may write it");
  }

  private static boolean meets(ByteString prefix, List<ByteString> others) {
    return others.stream().anyMatch(other -> other.startsWith(prefix) || prefix.startsWith(other));
  }
}
