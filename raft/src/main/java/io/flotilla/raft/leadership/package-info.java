/** Moves leaders off a slow node, and to a better leader zone. */
package io.flotilla.raft.leadership;
