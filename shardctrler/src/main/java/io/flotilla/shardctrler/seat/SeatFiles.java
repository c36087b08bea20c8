package io.flotilla.shardctrler.seat;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.snapshot.BlobStateMachine;
import io.flotilla.shardctrler.state.Seats;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The checkpoint directories of controller replicas, one for each incarnation. On a file loop. */
public final class SeatFiles {
  private static final String GROUPS = "groups";
  private static final Pattern NAME = Pattern.compile(Seats.GID + "\\.(\\d{1,18})");

  /** A rebuilt state stands for one entry, so an empty replica gets it as a snapshot. */
  private static final LogPosition REBUILT = new LogPosition(1, 1);

  private SeatFiles() {}

  /** Where the replica of {@code group} keeps its checkpoint. */
  public static String directory(GroupId group) {
    return GROUPS + "/" + group;
  }

  /** The incarnations of the controller that have a directory on {@code disk}. */
  public static List<GroupId> groupsOn(Disk disk) throws DiskException {
    return disk.list(GROUPS).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> new GroupId(Seats.GID, Long.parseLong(name.group(1))))
        .toList();
  }

  /** Writes the first checkpoint of a rebuilt controller. */
  static void seed(Disk disk, GroupId group, SeatsRequest seats) throws DiskException {
    SnapshotHeader header = new SnapshotHeader(REBUILT, Membership.of(seats.getReplicasList()));
    BlobStateMachine.seed(disk, directory(group), header, seats.getState());
  }

  static void deleteAll(Disk disk) throws DiskException {
    for (GroupId group : groupsOn(disk)) {
      String directory = directory(group);
      for (String name : disk.list(directory)) {
        disk.delete(directory + "/" + name);
      }
      disk.delete(directory);
      disk.dirSync(GROUPS);
    }
  }
}
