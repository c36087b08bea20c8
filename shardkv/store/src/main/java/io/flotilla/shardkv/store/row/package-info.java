/**
 * The value types that the store and the rules share. Pure.
 *
 * <pre>
 * Namespace, RowKind     a shard's rows and their tables
 * Row, RowKey, KeyRange  a row, its full key, a range of keys
 * DirectoryEntries       the rows of a store's directory of keys
 * CheckedDirectory       compares those with the rows that they list
 * RowHead                a row without its value
 * HeadHint               the leader's copy of that, for other replicas
 * Lifetime               when a row ends
 * RowSource, RowCursor   iterate rows
 * StoreDamage            a failure that damage would explain
 * </pre>
 */
package io.flotilla.shardkv.store.row;
