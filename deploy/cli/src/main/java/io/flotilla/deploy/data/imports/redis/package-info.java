/**
 * {@code flotilla import --from}: copies the keys of a running Redis. It builds their rows with the
 * rules of the Redis port, and writes them as any client does, so that port may be off.
 *
 * <pre>
 * RedisImport         checks, copies and compares, in one pass over the source each
 * ├ SourceOptions     the flags, which make a Source
 * │ └ SourceSockets   plain sockets, or TLS
 * ├ SourceServer      the databases of a server, and what it uses that Flotilla lacks
 * ├ DatabaseReader    scans a database, and hands out each key as a SourceKey
 * │ ├ SourceLink      sends pipelines, and returns a SourceReply for each command
 * │ ├ KeyReader       reads one key in parts, or throws UnfitKey
 * │ └ BuiltValue      runs the port's commands in memory
 * └ Target            writes and compares the keys in the cluster
 * </pre>
 */
package io.flotilla.deploy.data.imports.redis;
