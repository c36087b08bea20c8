/** The hard state, which the core and the write-ahead log share. */
package io.flotilla.raft.core.log;
