package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** The rights of a caller who may have the right to back up. That right includes all changes. */
public interface BackupAccess {
  /** Checks that {@code access} may read the keys with {@code prefix}, or may back up all keys. */
  static Optional<RpcFailure> checkRead(Access access, ByteString prefix) {
    return check(access, Access.Role.READ, prefix);
  }

  /** Checks that {@code access} has {@code role} on {@code prefix}, or may back up all keys. */
  static Optional<RpcFailure> check(Access access, Access.Role role, ByteString prefix) {
    return access instanceof BackupAccess user && user.mayBackUp()
        ? access.checkLogin()
        : access.check(role, prefix);
  }

  /** Whether the caller has the right to back up. */
  boolean mayBackUp();
}
