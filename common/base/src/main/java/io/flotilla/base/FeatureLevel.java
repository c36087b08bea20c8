package io.flotilla.base;

/**
 * What the replicated logs and the stored state of a cluster may contain.
 *
 * <p>A release understands every level up to its {@link #LATEST}. A cluster uses one level. It
 * starts at the highest that its first controllers announce, rises when an operator finishes an
 * upgrade, and never falls. A command or row format that an older release cannot apply belongs to a
 * new level: an older replica would skip it and hold another state than the others.
 *
 * <p>Each level below is followed by the features that it introduced. A gate compares with the name
 * of its feature, as in {@code level >= FeatureLevel.QUOTAS}.
 */
public final class FeatureLevel {
  /** Release 0.1.0, whose nodes announce nothing. */
  public static final int FIRST = 1;

  /** Release 0.2.0. */
  public static final int SECOND = 2;

  /** The levels of the cluster and its nodes in the controller's state. */
  public static final int RECORDED_LEVELS = SECOND;

  /** Probes that detect dead links between nodes. */
  public static final int LINK_PROBES = SECOND;

  /** Detecting a data directory that was replaced by an older copy. */
  public static final int ROLLBACK_GUARD = SECOND;

  /** Release 0.3.0. */
  public static final int THIRD = 3;

  /** Users, roles and their permissions. */
  public static final int USERS = THIRD;

  /** Keys with a TTL, and leases. */
  public static final int EXPIRY = THIRD;

  /** Transactions of up to 128 keys, and priorities after conflicts. */
  public static final int TRANSACTIONS = THIRD;

  /** Increments outside transactions. */
  public static final int INCREMENTS = THIRD;

  /** Deletes that depend on the key's version. */
  public static final int CONDITIONAL_DELETES = THIRD;

  /** Release 0.4.0. */
  public static final int FOURTH = 4;

  /** Consistent cuts, and the feeds, views and backups that need them. */
  public static final int CUTS = FOURTH;

  /** Deletes of a range of keys. */
  public static final int RANGE_DELETES = FOURTH;

  /** Shards that are reserved for a restore or a mirror. */
  public static final int RESERVATIONS = FOURTH;

  /** Ranges, increments and the caller's own operation id in a transaction. */
  public static final int EXTENDED_TRANSACTIONS = FOURTH;

  /** Compressed table files, and compressed pieces of a moving shard. */
  public static final int COMPRESSION = FOURTH;

  /** Several nodes in one process. */
  public static final int SHARED_PROCESSES = FOURTH;

  /** Commands that carry their group's time. */
  public static final int DATED_COMMANDS = FOURTH;

  /** A lowest epoch for all shards, which keeps new versions above restored ones. */
  public static final int EPOCH_FLOOR = FOURTH;

  /** Users in backups, the backup permission, and changing one's own password. */
  public static final int EXTENDED_USERS = FOURTH;

  /** Release 0.5.0. */
  public static final int FIFTH = 5;

  /** A cluster's lineage and demotion, which a switchover needs. */
  public static final int CLUSTER_ROLES = FIFTH;

  /** Transactions of up to 1,024 keys. */
  public static final int WIDE_TRANSACTIONS = FIFTH;

  /** Puts that keep the key's TTL or lease. */
  public static final int KEPT_LIFETIMES = FIFTH;

  /** Expiry times that are corrected later, because the clocks disagreed. */
  public static final int PROVISIONAL_DEADLINES = FIFTH;

  /** Eras, by which a watch notices that a shard's history has been replaced. */
  public static final int ERAS = FIFTH;

  /** Scans and watches that leave out the keys of locks. */
  public static final int HIDDEN_LOCK_KEYS = FIFTH;

  /** Range deletes that name the user for whom they run. */
  public static final int DELETE_ORIGINS = FIFTH;

  /** Changes of users that are acknowledged only once a majority has stored them. */
  public static final int USER_WITNESSES = FIFTH;

  /** A record of the names of removed users. */
  public static final int REMOVED_USER_NAMES = FIFTH;

  /** Release 0.6.0. */
  public static final int SIXTH = 6;

  /** Redis collections. */
  public static final int COLLECTIONS = SIXTH;

  /** Redis commands that one node forwards to another. */
  public static final int FORWARDED_COMMANDS = SIXTH;

  /** Quotas of users. */
  public static final int QUOTAS = SIXTH;

  /** Preferred zones for leaders. */
  public static final int LEADER_ZONES = SIXTH;

  /** The controller's record of the cluster's standbys. */
  public static final int SITE_RECORDS = SIXTH;

  /** The primary's eras in the state of a standby. */
  public static final int STANDBY_ERAS = SIXTH;

  /** The version of a row's last real write, which a rewrite does not change. */
  public static final int WRITTEN_VERSIONS = SIXTH;

  /** Checksums of requests, which reveal a reused operation id. */
  public static final int REQUEST_CHECKS = SIXTH;

  /** Puts that describe the row they replace, so that followers need not read it. */
  public static final int HEAD_HINTS = SIXTH;

  /** Priority on several keys in one call. */
  public static final int PRIORITY_LISTS = SIXTH;

  /** The id of a range delete in the journal. */
  public static final int DELETE_IDS = SIXTH;

  /** Options on the writes of a transaction, such as the bounds of a sum. */
  public static final int WRITE_OPTIONS = SIXTH;

  /** Calls of a transaction that carry up to 8,192 keys to a node. */
  public static final int NODE_WIDE_CALLS = SIXTH;

  /** Release 0.7.0. */
  public static final int SEVENTH = 7;

  /** Transactions of up to 16,384 keys and 16 MiB. */
  public static final int LARGE_TRANSACTIONS = SEVENTH;

  /** One log entry for the prepares of several of a group's shards. */
  public static final int SHARED_PREPARES = SEVENTH;

  /** Renewing a priority. */
  public static final int PRIORITY_RENEWALS = SEVENTH;

  /** Redis strings of over 1 MiB. */
  public static final int LARGE_STRINGS = SEVENTH;

  /** Changes to a collection that are too large for one transaction. */
  public static final int LARGE_COLLECTION_WRITES = SEVENTH;

  /** The directory of keys, for short scans. */
  public static final int KEY_DIRECTORY = SEVENTH;

  /** Pausing placement, limiting its copies, and moving data by load. */
  public static final int PLACEMENT_STEERING = SEVENTH;

  /** Manually placed shards stay put in bulk assignments and after a cancelled move. */
  public static final int MANUAL_SHARDS = SEVENTH;

  /** Removing surplus replicas, and a controller with more than three. */
  public static final int REPLICA_GOALS = SEVENTH;

  /** Draining several nodes at once, and cancelling the copies of a drain. */
  public static final int EXTENDED_DRAINS = SEVENTH;

  /** The highest level of this release. */
  public static final int LATEST = SEVENTH;

  /** What to do about a refusal for a level that is too low. */
  public static final String ADVICE = "upgrade all nodes, and run 'ctl upgrade finish'";

  private FeatureLevel() {}

  /** The level in another node's message; {@code announced} is 0 if the message has none. */
  public static int of(int announced) {
    return Math.max(FIRST, announced);
  }
}
