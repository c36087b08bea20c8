package io.flotilla.shardctrler.access;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.UserChange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Passes on the calls that their caller has the rights for. Owned by the loop. */
public final class AccessGuard {
  /** Tokens expire and users become stale without a change of the table. */
  private static final long RECHECK_NANOS = 250_000_000L;

  /** These streams carry many requests, and check each one themselves. */
  private static final List<String> SELF_CHECKING =
      List.of(PublicApi.Kv.BATCH.name(), PublicApi.Watches.POLL.name());

  private final MethodRights rights;
  private final Set<GuardedStream> open = new LinkedHashSet<>();
  private final Alarm nextCheck;

  public AccessGuard(EventLoop loop, MethodRights rights) {
    this.nextCheck = new Alarm(loop, this::recheck);
    this.rights = rights;
  }

  /** Passes a unary call to {@code handler}, or refuses it. */
  public void handle(Call call, RpcReply reply, RpcHandler handler) {
    check(call).ifPresentOrElse(reply::fail, () -> handler.handle(pinned(call), reply));
  }

  private Optional<RpcFailure> check(Call call) {
    if (!(call.access() instanceof Access.Unrestricted)) {
      return rights.check(call.method(), call.access(), call.request());
    }
    boolean carriesHashes =
        call.method().equals(PublicApi.Users.CHANGE.name())
            || call.method().equals(PublicApi.Users.EXPORT.name());
    if (carriesHashes && call.access().equals(Access.FULL)) {
      return Optional.of(
          new RpcFailure(
              RpcFailure.Code.INVALID_ARGUMENT,
              "users need TLS: a caller in plaintext always has full access"));
    }
    return Optional.empty();
  }

  /**
   * An allowed call as its handler must get it. This node's users may be out of date, so a change
   * of the caller's own password holds only if the controller still has the one that it logged in
   * with.
   */
  public static Call pinned(Call call) {
    if (!call.method().equals(PublicApi.Users.CHANGE.name())
        || call.access() instanceof Access.Unrestricted) {
      return call;
    }
    UserChange change = PublicApi.Users.CHANGE.requestIn(call.request()).orElseThrow();
    Optional<ByteString> salt = MethodRights.saltOfOwnPassword(call.access(), change);
    if (salt.isEmpty()) {
      return call;
    }
    UserChange once = change.toBuilder().setOldSalt(salt.get()).build();
    return new Call(
        call.method(), once.toByteString(), call.remainingNanos(), call.caller(), call.access());
  }

  /** Opens a stream that ends when its caller loses the rights for it. */
  public RpcStream.Listener accept(String method, RpcStream stream, StreamHandler handler) {
    if (stream.access() instanceof Access.Unrestricted || SELF_CHECKING.contains(method)) {
      return handler.accept(stream);
    }
    GuardedStream guarded =
        new GuardedStream(stream, request -> rights.check(method, stream.access(), request));
    open.add(guarded);
    nextCheck.ringWithin(RECHECK_NANOS);
    return guarded.open(handler);
  }

  /** Checks all open streams again. */
  public void recheck() {
    open.removeIf(stream -> !stream.recheck());
    if (!open.isEmpty()) {
      nextCheck.ringWithin(RECHECK_NANOS);
    }
  }
}
