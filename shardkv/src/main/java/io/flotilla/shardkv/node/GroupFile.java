package io.flotilla.shardkv.node;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.client.map.ShardMaps;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.v1.GroupMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The membership that a replica was created with, stored next to its checkpoints. It lets a
 * restarted node open its groups without the controller. On a file loop.
 */
final class GroupFile {
  static final String GROUPS = "groups";

  /** Where the checkpoints of a group are, in its directory. */
  private static final String STORE = "store";

  private static final String NAME = "members";

  /** The mark of a replica whose removal has begun. */
  private static final String REMOVED = "removed";

  private static final Pattern DIRECTORY = Pattern.compile("([1-9]\\d{0,9})\\.(\\d{1,18})");

  private final Disk disk;

  GroupFile(Disk disk) {
    this.disk = disk;
  }

  static String storeOf(GroupId id) {
    return directory(id) + "/" + STORE;
  }

  static String directory(GroupId id) {
    return GROUPS + "/" + id;
  }

  /** Writes down the members of a group that is about to be opened here. */
  void write(GroupMembers group) throws DiskException {
    String directory = directory(new GroupId(group.gid(), group.incarnation()));
    disk.createDirectories(directory);
    SealedFile file = new SealedFile(disk, directory, NAME);
    byte[] members = ShardMaps.encode(group).toByteArray();
    if (holds(file, members)) {
      // No write, so that the group opens on a full disk. The name may not be durable yet.
      disk.dirSync(directory);
    } else {
      file.write(members);
    }
    disk.dirSync(GROUPS);
    disk.dirSync("");
  }

  private static boolean holds(SealedFile file, byte[] members) throws DiskException {
    return file.read().filter(found -> Arrays.equals(found, members)).isPresent();
  }

  /**
   * The data groups found on disk.
   *
   * @param groups opened here and not removed
   * @param unreadable groups whose members file is unreadable or missing; the map will supply it
   * @param removed groups whose removal was interrupted
   */
  record Found(List<GroupMembers> groups, List<GroupId> unreadable, List<GroupId> removed) {}

  /** Looks at every group's directory. */
  Found readAll() throws DiskException {
    Found found = new Found(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (String name : disk.list(GROUPS)) {
      Optional<GroupId> id = idOf(name);
      if (id.isEmpty()) {
        continue;
      }
      SealedFile file = new SealedFile(disk, directory(id.get()), NAME);
      Optional<GroupMembers> members =
          file.read(bytes -> ShardMaps.decode(GroupMessage.parseFrom(bytes)));
      members = members.filter(group -> name.equals(group.gid() + "." + group.incarnation()));
      if (members.isPresent()) {
        found.groups().add(members.get());
      } else {
        // SAFETY removals-need-a-mark: a replica that loses its log votes without its memory
        boolean isRemoved = disk.exists(directory(id.get()) + "/" + REMOVED);
        (isRemoved ? found.removed() : found.unreadable()).add(id.get());
      }
    }
    return found;
  }

  /** Every data group with a directory here: it is made before the group's replica is opened. */
  static List<GroupId> groupsOn(Disk disk) throws DiskException {
    return disk.list(GROUPS).stream().flatMap(name -> idOf(name).stream()).toList();
  }

  /** The data group with this directory name; empty for the controller's. */
  private static Optional<GroupId> idOf(String name) {
    Matcher matcher = DIRECTORY.matcher(name);
    if (!matcher.matches() || Long.parseLong(matcher.group(1)) > Integer.MAX_VALUE) {
      return Optional.empty();
    }
    return Optional.of(
        new GroupId(Integer.parseInt(matcher.group(1)), Long.parseLong(matcher.group(2))));
  }

  /** Marks a group as removed, and deletes its checkpoints. */
  void delete(GroupId id, StoreSeams stores) throws DiskException {
    String directory = directory(id);
    String mark = directory + "/" + REMOVED;
    if (disk.exists(directory + "/" + NAME)) {
      disk.rename(directory + "/" + NAME, mark); // This needs no space on a full disk.
    } else if (!disk.exists(mark)) {
      disk.createDirectories(directory);
      disk.create(mark).close();
      disk.dirSync(GROUPS);
      disk.dirSync("");
    }
    disk.dirSync(directory);
    SortedFileStore.delete(stores, storeOf(id));
    disk.dirSync(directory);
  }

  /** Deletes what {@link #delete} has left, once the group's log is gone. */
  void deleteMark(GroupId id) throws DiskException {
    String directory = directory(id);
    for (String name : disk.list(directory)) {
      disk.delete(directory + "/" + name);
    }
    disk.delete(directory);
    disk.dirSync(GROUPS);
  }
}
