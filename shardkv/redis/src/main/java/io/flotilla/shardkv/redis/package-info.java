/**
 * The Redis port: the Redis protocol for strings, collections, pub/sub and scripts. It is a client
 * of the store that runs inside a node, so none of it is replicated state.
 *
 * <p>A request passes these packages from the top, and each uses only those below it.
 *
 * <pre>
 * port        serves connections, and checks each request
 * channels    pub/sub
 * data        a connection's MULTI, the order of its commands, and blocking
 * scheduling  which jobs share a commit, and at which node
 * commit      reads the rows, runs the jobs, and writes if nothing has changed
 * forward     carries jobs to another node, so that each counts once
 * keyspace    SCAN, KEYS and the other commands on all keys
 * store       the node's client
 * commands    the table of data commands, with those of strings, keys and scripts
 * dump        the payloads of DUMP and RESTORE
 * types       the commands of collections
 * rows        the keys as a command sees them
 * script      Lua as a script sees it
 * sweep       removes the pages of ended collections
 * pages       the B+ tree under each collection
 * resp        the codec
 * </pre>
 *
 * <p>This package holds what they share, such as the description of a {@code Command}.
 */
package io.flotilla.shardkv.redis;
