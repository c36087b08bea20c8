/** Majority and joint quorums, as pure functions. */
package io.flotilla.raft.core.quorum;
