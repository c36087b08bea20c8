/** Decides how full a disk is, and gives the space of dead data back to the file system. */
package io.flotilla.raft.space;
