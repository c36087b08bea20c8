package io.flotilla.shardctrler.users;

/**
 * A node's settings for users.
 *
 * @param staleAfterNanos how long it serves users without an answer from the controller
 * @param passwordDelayNanos the pause after a wrong password, for each address and user name
 * @param requestsPerSecond the limit for each user; 0 for none
 */
public record UsersConfig(long staleAfterNanos, long passwordDelayNanos, int requestsPerSecond) {
  /** Ten minutes, one second and no limit. */
  public static final UsersConfig DEFAULT = new UsersConfig(600_000_000_000L, 1_000_000_000L, 0);
}
