package io.flotilla.bench.drill;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The built-in drills that draw their steps at random or have checks of their own, unlike plans.
 */
public enum Drill {
  JOIN_LEAVE("a group joins, and leaves again", false),
  MOVE_STORM("shards are moved continuously", false),
  KILL_LEADERS("kill -9 of leaders and of random nodes", true),
  MOVE_AND_KILL("shards move back and forth while a random server is killed every 5 s", true),
  KILL_ANY("kill -9 of one, some or all nodes at random times, also during startup", true),
  PAUSE("a node is suspended for a while and then resumed", true),
  PARTITION("a node is cut off, in both directions or in one", true),
  WIPE_NODE("a node loses its disk and comes back with an empty one", true),
  REPLACE_NODE("replicas move to other nodes, and nodes are drained", true),
  TRANSFERS("money is transferred during kills, moves and partitions", true),
  LOSE_ZONE("the zone of all leaders is lost during transfers, and comes back", true),
  BACKUP("backups are taken during transfers, kills and moves, and then restored", true),
  STANDBY("the primary is lost, and its standby is promoted", true),
  SWITCH_OVER("the clients follow to a standby and back, also after a disaster", true),
  REDIS("Redis clients join in, while shards move and servers are killed", true),
  FULL_DISK("the disks fill up, and deleting or a new node makes room", true);

  private final String about;
  private final boolean needsProcesses;

  Drill(String about, boolean needsProcesses) {
    this.about = about;
    this.needsProcesses = needsProcesses;
  }

  /** The drill of this name, as the command line spells it. */
  public static Optional<Drill> named(String word) {
    return Arrays.stream(values()).filter(drill -> drill.word().equals(word)).findFirst();
  }

  /** All names. */
  public static List<String> words() {
    return Arrays.stream(values()).map(Drill::word).toList();
  }

  /** The name as the command line spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A one-line description. */
  public String about() {
    return about;
  }

  /** Whether the drill needs its own cluster, to control the processes or the size. */
  public boolean needsProcesses() {
    return needsProcesses;
  }

  /** Whether the drill needs to cut links between nodes. */
  public boolean needsCuts() {
    return this == PARTITION || this == TRANSFERS;
  }

  /**
   * Whether clients barely pause and sometimes all use one key, which gives a long and highly
   * concurrent history.
   */
  boolean isCrowded() {
    return this == MOVE_AND_KILL;
  }

  void play(DrillContext context) throws IOException {
    switch (this) {
      case JOIN_LEAVE -> ConfigChanges.joinLeave(context);
      case MOVE_STORM -> ConfigChanges.moveStorm(context);
      case KILL_LEADERS -> NodeFaults.killLeaders(context);
      case MOVE_AND_KILL -> MovesAmongKills.play(context);
      case KILL_ANY -> NodeFaults.killAny(context);
      case PAUSE -> NodeFaults.pause(context);
      case PARTITION -> NodeFaults.partition(context);
      case WIPE_NODE -> ReplicaChanges.wipeNode(context);
      case REPLACE_NODE -> ReplicaChanges.replaceNode(context);
      case TRANSFERS -> Transfers.play(context);
      case LOSE_ZONE -> LostZone.play(context);
      case BACKUP -> Backups.play(context);
      case STANDBY -> StandbyDrill.play(context);
      case SWITCH_OVER -> SwitchOverDrill.play(context);
      case REDIS -> RedisDrill.play(context);
      case FULL_DISK -> FullDisk.play(context);
    }
  }
}
