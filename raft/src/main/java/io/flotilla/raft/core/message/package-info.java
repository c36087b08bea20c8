/** The messages between the replicas of a group, and their validation. */
package io.flotilla.raft.core.message;
