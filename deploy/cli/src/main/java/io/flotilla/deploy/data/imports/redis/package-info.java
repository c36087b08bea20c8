/**
 * {@code flotilla import --from}: copies the keys of a running Redis. It builds their rows with the
 * rules of the Redis port, and writes them as any client does, so that port may be off.
 *
 * <pre>
 * RedisImport         checks, copies and compares, in one pass over the source each
 * ├ SourceOptions     the flags, which make a Source
 * │ └ SourceSockets   plain sockets, or TLS
 * ├ SourceLayout      the masters of a cluster, and whether a slot is migrating
 * ├ SourceServer      the databases of a server, and what it uses that Flotilla lacks
 * │ └ CommandCounts   the commands that it has run
 * ├ SourceChanges     whether the source stayed as it was
 * ├ DatabaseReader    scans a database, and hands out each key as a SourceKey
 * │ ├ SourceLink      sends pipelines, and returns a SourceReply for each command
 * │ ├ Exclusions      the patterns of --exclude
 * │ ├ FieldTtls       asks for the TTLs of single elements
 * │ ├ KeyReader       reads one key in parts, or throws UnfitKey
 * │ └ BuiltValue      runs the port's commands in memory
 * ├ TableGuard        keeps the indexes of the cluster's tables true
 * └ Target            writes and compares the keys in the cluster
 * </pre>
 */
package io.flotilla.deploy.data.imports.redis;
