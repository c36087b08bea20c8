/**
 * Drives moves from the controller's leader. The commands to groups are idempotent and a pure
 * function of the replicated state. The groups' responses become log commands.
 */
package io.flotilla.shardctrler.move;
