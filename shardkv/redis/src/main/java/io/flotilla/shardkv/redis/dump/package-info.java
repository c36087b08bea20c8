/**
 * The payloads of DUMP and RESTORE, in the format of Redis. {@code DumpFormat} writes them and
 * checks their checksum. {@code RdbValues} reads each type, with an {@code RdbReader} for lengths
 * and strings, and with {@code PackedLists} for the forms of small collections. It leaves streams
 * to {@code RdbStream}.
 */
package io.flotilla.shardkv.redis.dump;
