package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.internal.v1.SyncUsersRequest;
import io.flotilla.internal.v1.SyncUsersResponse;
import io.flotilla.raft.host.NodeAccess;
import java.util.Optional;

/**
 * Polls the controller's leader for the users, and stores them. Polls may overlap, so a lost one
 * delays no change. Owned by the loop.
 *
 * <p>A change applies before it is stored, because a full disk must not delay a revocation. The
 * file shows a restarted node that users exist, and is the source for a rebuilt controller.
 */
public final class UserSync {
  /** The call that the controller's leader answers. */
  public static final String METHOD = "flotilla.internal.v1.Node/SyncUsers";

  private static final long POLL_NANOS = 250_000_000L;
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  private final NodeAccess node;
  private final EventLoop loop;
  private final RpcHandler controller;
  private final LocalUsers users;
  private final SealedFile file;

  /** The version in the file; -1 without a file. */
  private long stored = -1;

  private boolean isLoaded;
  private boolean isStoring;
  private boolean isStopped;

  /**
   * @param controller routes a call to the controller's leader
   */
  public UserSync(NodeAccess node, RpcHandler controller, LocalUsers users) {
    this.node = node;
    this.loop = node.seams().loop();
    this.controller = controller;
    this.users = users;
    this.file = new SealedFile(node.seams().disk(), "", "users");
  }

  /** Loads the file, then polls. */
  public void start() {
    users.restore(UserTable.EMPTY);
    node.seams()
        .fileLoop()
        .execute(
            () -> {
              Optional<UserTable> found = read();
              loop.execute(() -> loaded(found));
            });
  }

  /** Ends the polls. */
  public void stop() {
    isStopped = true;
  }

  /** The newest table on this node; empty while the file is being read. */
  public Optional<UserTable> table() {
    return isLoaded ? Optional.of(users.table()) : Optional.empty();
  }

  /** A damaged file counts as missing: the node then waits for the controller. */
  private Optional<UserTable> read() {
    try {
      return file.read().map(ByteString::copyFrom).map(UserTable::decode);
    } catch (DiskException unreadable) {
      return Optional.empty();
    }
  }

  private void loaded(Optional<UserTable> found) {
    isLoaded = true;
    if (found.isPresent()) {
      users.restore(found.get());
      stored = found.get().version();
      // The first user may have been added while this node was down, so the controller is asked
      // first.
      loop.schedule(TIMEOUT_NANOS, users::assumeNoUsers);
    }
    tick();
  }

  private void tick() {
    if (!isStopped) {
      poll();
      node.seams().meter().gauge("flotilla_users_stale", users.checkCurrent().isPresent() ? 1 : 0);
      node.seams().meter().gauge("flotilla_users_known", users.table().list().getUsersCount());
      loop.schedule(POLL_NANOS, this::tick);
    }
  }

  private void poll() {
    long asked = loop.nanoTime();
    UserTable known = users.table();
    SyncUsersRequest request =
        SyncUsersRequest.newBuilder()
            .setCluster(node.identity().cluster())
            .setNode(node.identity().node())
            .setKnown(known.version())
            .setStored(stored)
            .build();
    controller.handle(
        new Call(METHOD, request.toByteString(), TIMEOUT_NANOS, "users"),
        Replies.parsing(
            SyncUsersResponse.parser(),
            response ->
                confirmed(
                    response.hasUsers() ? UserTable.decode(response.getUsers()) : known, asked),
            failure -> {
              // A leader of release 0.2.0 does not know the call, and its cluster cannot have
              // users.
              if (failure.code() == RpcFailure.Code.INVALID_ARGUMENT
                  && node.level().value() < FeatureLevel.THIRD) {
                confirmed(UserTable.EMPTY, asked);
              }
            }));
  }

  private void confirmed(UserTable latest, long asked) {
    users.confirm(latest, asked);
    UserTable table = users.table();
    if (table.version() > stored && !isStoring && !isStopped) {
      isStoring = true;
      node.seams().fileLoop().execute(() -> store(table));
    }
  }

  private void store(UserTable table) {
    try {
      file.write(table.encode().toByteArray());
      loop.execute(
          () -> {
            isStoring = false;
            stored = table.version();
            if (!isStopped) {
              poll();
            }
          });
    } catch (DiskException retriedAfterNextPoll) {
      loop.execute(() -> isStoring = false);
    }
  }
}
