package io.flotilla.raft.host;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import java.util.List;

/** A role of a node in its cluster, such as controller or data. */
public interface NodeRole {
  /**
   * Opens the role's groups and binds its methods; called once on the loop, after recovery.
   *
   * @throws StartFailure if what is on disk does not allow it
   */
  void start(NodeAccess node) throws StartFailure;

  /**
   * This role's groups that have files on {@code disk} outside the log. Must include every group
   * that ever voted or acknowledged here. Called before {@link #start}, and only if damage may have
   * erased all log records of a group. Blocks; on the log loop.
   */
  default List<GroupId> groupsOn(Disk disk) throws DiskException {
    return List.of();
  }

  /** Whether {@code disk} has files of replicas, so that it must not get a new identity. */
  default boolean hasFilesOn(Disk disk) throws DiskException {
    return false;
  }

  /** Ends the role's own work; its groups are closed by the host. Called on the loop. */
  void stop();
}
