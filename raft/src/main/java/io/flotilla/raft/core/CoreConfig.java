package io.flotilla.raft.core;

import io.flotilla.base.check.Check;
import io.flotilla.raft.RaftConfig;

/**
 * What the core needs to know of a {@link RaftConfig}.
 *
 * @param heartbeatNanos between two heartbeats of a leader
 * @param electionMinNanos shortest election timeout, and how long a follower stays loyal to its
 *     leader
 * @param electionMaxNanos longest election timeout, and how long a leader goes on without a quorum
 * @param maxEntriesPerMessage entries in one AppendEntries
 * @param maxBytesPerMessage entry bytes in one AppendEntries; one larger entry still goes alone
 * @param maxInflightMessages unacknowledged AppendEntries to one follower
 * @param maxInflightBytes unacknowledged entry bytes to one follower
 * @param maxUnappliedBytes bytes of entries that are not yet applied, or not yet durable here;
 *     beyond it a leader refuses proposals, and a follower takes no entries
 * @param maxCommittedBytes bytes of committed entries handed out in one {@code Ready}
 * @param tailBytes entry bytes kept in memory behind what is applied and durable, most of them for
 *     two ticks only
 * @param leases whether a voter must refuse other candidates for the shortest election timeout
 *     after a leader's message, even across restarts
 */
public record CoreConfig(
    long heartbeatNanos,
    long electionMinNanos,
    long electionMaxNanos,
    int maxEntriesPerMessage,
    int maxBytesPerMessage,
    int maxInflightMessages,
    long maxInflightBytes,
    long maxUnappliedBytes,
    long maxCommittedBytes,
    long tailBytes,
    boolean leases) {
  public CoreConfig {
    Check.that(heartbeatNanos > 0, "heartbeat");
    Check.that(electionMinNanos >= 3 * heartbeatNanos, "election timeout below 3 heartbeats");
    Check.that(electionMaxNanos > electionMinNanos, "election timeout range is empty");
    Check.that(maxEntriesPerMessage > 0 && maxBytesPerMessage > 0, "message bounds");
    Check.that(maxInflightMessages > 0 && maxInflightBytes > 0, "in-flight bounds");
    Check.that(maxUnappliedBytes > 0 && maxCommittedBytes > 0 && tailBytes >= 0, "byte bounds");
  }

  /** The core's part of a node's configuration. */
  public static CoreConfig from(RaftConfig config) {
    return new CoreConfig(
        config.heartbeatNanos(),
        config.electionMinNanos(),
        config.electionMaxNanos(),
        config.maxEntriesPerMessage(),
        config.maxBytesPerMessage(),
        config.maxInflightMessages(),
        config.maxInflightBytes(),
        config.maxUnappliedBytes(),
        config.maxInflightBytes(),
        config.tailBytes(),
        config.leases());
  }
}
