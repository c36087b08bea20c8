/**
 * Copies of a cluster's data. They are blocking code in a client, which reaches threads, clocks and
 * the user only through {@link io.flotilla.copies.CopySeams}, so that the simulator can run it.
 *
 * <p>{@code restore} uses {@code backup}, which uses {@code archive}, and all three keep their
 * files in {@code storage}. {@code mirror} keeps a standby. {@code tables} guards indexes in
 * restores and imports. They share {@code line}, {@code collections} and this package.
 *
 * <pre>
 * CopyFailure               ends a copy that cannot do its work
 * LevelFloor                refuses a cluster whose feature level is too low
 * LiveWriter                puts saved records into a cluster that serves
 * Records                   saved records that can be read several times
 * KeyScan                   lists keys, also in a closed cluster
 * ClusterClock              says whether a record has expired
 * WriteVersions             says when a key was last written
 * ResumeCheck               says whether a cluster can continue from a stored position
 * Workers, ProgressCounter  work on several shards at once; count their progress
 * </pre>
 */
package io.flotilla.copies;
