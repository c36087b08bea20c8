package io.flotilla.raft.wal;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import java.util.List;

/**
 * The location and owner of a log.
 *
 * @param disk the node's disk
 * @param directory the log's directory on it
 * @param store the owner's store id; another store's log is refused
 * @param roster consulted only if damage may have erased all records of a group
 */
public record WalLocation(Disk disk, String directory, long store, Roster roster) {
  /** Lists groups from sources other than the log. */
  public interface Roster {
    /** Every group that may have promised something from this store. Blocks; on the log loop. */
    List<GroupId> groups() throws DiskException;
  }
}
