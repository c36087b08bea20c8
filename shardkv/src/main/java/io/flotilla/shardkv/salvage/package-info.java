/**
 * Replays a log on a checkpoint of which some rows cannot be read, for a forced recovery. The log
 * holds commands and not their outcomes, so this package works out which outcomes are still known.
 * It changes only a private copy, so none of it is a replicated rule.
 *
 * <ul>
 *   <li>{@code DamagedReplay} applies each command, and notes what has become doubtful.
 *   <li>{@code Footprint} lists the keys that a command uses.
 *   <li>{@code ReplayState} reads the rows, and has the {@code ShardDoubts} of each shard.
 *   <li>{@code VersionShift} knows how the versions of the replay differ from the original ones.
 *   <li>{@code VersionRewriter} rewrites the versions in a command accordingly.
 * </ul>
 */
package io.flotilla.shardkv.salvage;
