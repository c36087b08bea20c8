package io.flotilla.shardctrler.service;

import io.flotilla.shardctrler.users.UserSync;
import java.util.List;

/** Names of the calls that the controller's leader answers. */
final class Methods {
  static final String JOIN = "flotilla.v1.Controller/Join";
  static final String LEAVE = "flotilla.v1.Controller/Leave";
  static final String ABANDON = "flotilla.v1.Controller/Abandon";
  static final String MOVE = "flotilla.v1.Controller/Move";
  static final String REBALANCE = "flotilla.v1.Controller/Rebalance";
  static final String CANCEL = "flotilla.v1.Controller/Cancel";
  static final String PIN = "flotilla.v1.Controller/Pin";
  static final String UNPIN = "flotilla.v1.Controller/Unpin";
  static final String REPLACE = "flotilla.v1.Controller/Replace";
  static final String DRAIN = "flotilla.v1.Controller/Drain";
  static final String TRANSFER_LEADER = "flotilla.v1.Controller/TransferLeader";
  static final String QUERY = "flotilla.v1.Controller/Query";
  static final String WATCH_AFTER = "flotilla.v1.Controller/WatchAfter";
  static final String WATCH = "flotilla.v1.Controller/Watch";
  static final String MOVES = "flotilla.v1.Controller/Moves";
  static final String NODES = "flotilla.v1.Controller/Nodes";
  static final String STATUS = "flotilla.v1.Controller/Status";
  static final String PLACEMENT = "flotilla.v1.Controller/Placement";
  static final String SET_PLACEMENT = "flotilla.v1.Controller/SetPlacement";
  static final String FORGET_NODE = "flotilla.v1.Controller/ForgetNode";
  static final String RAISE_EPOCHS = "flotilla.v1.Controller/RaiseEpochs";
  static final String CHANGE_USER = "flotilla.v1.Users/Change";
  static final String LIST_USERS = "flotilla.v1.Users/List";
  static final String EXPORT_USERS = "flotilla.v1.Users/Export";
  static final String REGISTER = "flotilla.internal.v1.Node/Register";
  static final String LEASE_BLOCK = "flotilla.internal.v1.Node/LeaseBlock";
  static final String REPORT = "flotilla.internal.v1.Group/Report";
  static final String EVACUATE = "flotilla.internal.v1.Recovery/Evacuate";
  static final String FORWARD = "flotilla.internal.v1.Forward/Controller";
  static final String HELLO = "flotilla.internal.v1.Node/Hello";
  static final String REPLICAS = "flotilla.internal.v1.Node/Replicas";

  /** Bound on every node. Nodes other than the controller's leader forward them. */
  static final List<String> SERVED =
      List.of(
          JOIN,
          LEAVE,
          ABANDON,
          EVACUATE,
          MOVE,
          REBALANCE,
          CANCEL,
          PIN,
          UNPIN,
          REPLACE,
          DRAIN,
          TRANSFER_LEADER,
          QUERY,
          WATCH_AFTER,
          MOVES,
          NODES,
          STATUS,
          PLACEMENT,
          SET_PLACEMENT,
          FORGET_NODE,
          RAISE_EPOCHS,
          CHANGE_USER,
          LIST_USERS,
          EXPORT_USERS,
          UserSync.METHOD,
          REGISTER,
          LEASE_BLOCK,
          REPORT);

  private static final List<String> RETRYABLE =
      List.of(
          QUERY,
          WATCH_AFTER,
          MOVES,
          NODES,
          STATUS,
          PLACEMENT,
          REPORT,
          LIST_USERS,
          EXPORT_USERS,
          UserSync.METHOD);

  private Methods() {}

  /** Whether the method is safe to retry after an unknown outcome. */
  static boolean isRetryable(String method) {
    return RETRYABLE.contains(method);
  }
}
