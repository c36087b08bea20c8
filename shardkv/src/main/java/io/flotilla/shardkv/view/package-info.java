/**
 * Serves views: reads of the states that all groups had at one cut.
 *
 * <pre>
 * ViewPins      keeps all pins of this node, also those of backups, and limits and ends them
 * └ HeldView    this node's part of one view
 * PinService    reads that part for clients, or passes a call to the node that has it
 * PlainViews    serves whole views to plain gRPC callers, as a client of all nodes
 * </pre>
 */
package io.flotilla.shardkv.view;
