/**
 * Iterates and merges layers, whether they are in memory or in files.
 *
 * <pre>
 * LayerWalk                     iterates one layer
 * ├ Slot, StoredRow             a key's entry; a row with a lazily read value
 * ├ MergedWalk, HidingWalk      merge layers; skip overwritten keys
 * ├ GapWalk                     jumps over ranges that are known to be empty
 * └ NamespacesWalk, WalkCursor  merge shards; skip removed keys
 * EntryWalk                     iterates one layer for a merge, without objects for each row
 * └ EntryView, EntryMerge       an entry where it lies; merges layers
 * </pre>
 */
package io.flotilla.shardkv.store.walk;
