/** The output of the core: one {@code Ready} lists what the host must send, store and apply. */
package io.flotilla.raft.core.ready;
