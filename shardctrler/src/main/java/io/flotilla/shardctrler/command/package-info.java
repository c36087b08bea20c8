/**
 * The commands of the controller's log ({@code CtrlCommand}, {@code PlacementCommand}) and their
 * {@code CtrlResult}s, as plain values. {@code CommandMessages} converts the parts that also travel
 * between nodes, such as {@code MoveStats}.
 */
package io.flotilla.shardctrler.command;
