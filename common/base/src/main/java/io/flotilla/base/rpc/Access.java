package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * The current rights of one caller. Each check returns a refusal, or nothing. On the node's loop.
 */
public interface Access {
  /** A caller in plaintext, or within the process. */
  Access FULL = new Unrestricted("");

  /** Each role includes the ones before it. */
  enum Role {
    READ,
    WRITE,
    ADMIN
  }

  /** {@code user:NAME} or {@code node:ID}; empty in plaintext. Any thread. */
  String name();

  /** The number in the ids of this user's sessions; 0 if the caller is not a user. */
  int number();

  /** Checks that the caller's credentials are still valid. */
  Optional<RpcFailure> checkLogin();

  /** Checks the login, and that the caller has {@code role} on all keys with {@code prefix}. */
  Optional<RpcFailure> check(Role role, ByteString prefix);

  /** The prefixes on which the caller may write, as far as another node may rely on them. */
  List<ByteString> writablePrefixes();

  /** Counts requests for keys against the user's rate limit. */
  Optional<RpcFailure> charge(int requests);

  /** Why the caller may add no data, if it is a user above its quota of bytes. */
  Optional<String> overQuota();

  /** A node, or a caller in plaintext. */
  record Unrestricted(String name) implements Access {
    @Override
    public List<ByteString> writablePrefixes() {
      return List.of(ByteString.EMPTY);
    }

    @Override
    public int number() {
      return 0;
    }

    @Override
    public Optional<RpcFailure> checkLogin() {
      return Optional.empty();
    }

    @Override
    public Optional<RpcFailure> check(Role role, ByteString prefix) {
      return Optional.empty();
    }

    @Override
    public Optional<String> overQuota() {
      return Optional.empty();
    }

    @Override
    public Optional<RpcFailure> charge(int requests) {
      return Optional.empty();
    }
  }
}
