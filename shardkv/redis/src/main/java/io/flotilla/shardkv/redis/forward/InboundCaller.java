package io.flotilla.shardkv.redis.forward;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.internal.v1.ForwardedRun;
import io.flotilla.shardkv.redis.ReplyRoom;
import java.util.List;
import java.util.Optional;

/**
 * The rights and the memory of a batch. Its origin has checked the declared keys and the quota, and
 * gets back a batch that needs more than it has brought. Owned by the loop.
 */
final class InboundCaller implements Access, ReplyRoom {
  private final ForwardedRun run;
  private final CallerMemory memory;
  private final Runnable giveBack;
  private int charged;

  InboundCaller(ForwardedRun run, CallerMemory memory, Runnable giveBack) {
    this.run = run;
    this.memory = memory;
    this.giveBack = giveBack;
  }

  /** The requests that the origin has yet to count against the user's rate. */
  int takeCharged() {
    int taken = charged;
    charged = 0;
    return taken;
  }

  @Override
  public String name() {
    return "";
  }

  @Override
  public int number() {
    return run.getUser();
  }

  @Override
  public Optional<RpcFailure> checkLogin() {
    return Optional.empty();
  }

  @Override
  public Optional<RpcFailure> check(Role role, ByteString key) {
    // SAFETY redis-guests-keep-their-rights: a script could use any key at another node
    if (role == Role.ADMIN || run.getWritablePrefixesList().stream().noneMatch(key::startsWith)) {
      giveBack.run();
      return Optional.of(new RpcFailure(RpcFailure.Code.PERMISSION_DENIED, "the origin decides"));
    }
    return Optional.empty();
  }

  @Override
  public Optional<RpcFailure> charge(int requests) {
    charged += requests;
    return Optional.empty();
  }

  @Override
  public List<ByteString> writablePrefixes() {
    return run.getWritablePrefixesList();
  }

  @Override
  public Optional<String> overQuota() {
    return Optional.empty();
  }

  @Override
  public boolean hasRoom(long bytes) {
    return memory.hasRoom(bytes);
  }

  @Override
  public boolean add(long bytes) {
    return memory.add(bytes);
  }

  @Override
  public boolean addWork(long bytes) {
    return memory.addWork(bytes);
  }

  @Override
  public boolean admit(long replyBytes) {
    return true;
  }

  @Override
  public boolean mayWait() {
    return false;
  }

  @Override
  public void await(Runnable then) {
    throw new AssertionError("a batch may not wait");
  }

  @Override
  public boolean isClosed() {
    return false;
  }
}
