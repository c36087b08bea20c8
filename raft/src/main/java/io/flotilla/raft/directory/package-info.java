/**
 * Maintains a node's data directory, apart from its log and groups. Internal; used by {@code
 * raft.host} only.
 *
 * <pre>
 * BootFile        counts starts and stores the lease promise
 * Ballast         reserves space for starts and elections on a full disk
 * DirectoryWatch  detects a removed data directory
 * </pre>
 */
package io.flotilla.raft.directory;
