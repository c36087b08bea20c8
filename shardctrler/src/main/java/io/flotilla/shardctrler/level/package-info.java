/**
 * Whether an upgrade can be finished: {@link io.flotilla.shardctrler.level.UpgradeCheck} names the
 * nodes that are in the way, for the controller and for the command.
 */
package io.flotilla.shardctrler.level;
