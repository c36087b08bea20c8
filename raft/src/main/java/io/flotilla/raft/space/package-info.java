/** Decides what the disks of a node and of a group allow, and frees the space of dead data. */
package io.flotilla.raft.space;
