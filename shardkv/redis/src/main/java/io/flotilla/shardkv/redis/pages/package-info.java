/**
 * The structure under all collections: an ordered map of bytes to bytes, as a B+ tree whose upper
 * levels count the elements below them. Pure. {@code docs/formats/collections.md} has its bytes.
 *
 * <p>A {@code Head} holds the roots of a collection's maps, so a small collection has no other row.
 * A {@code PagedMap} reads and changes one tree of immutable {@code Page}s, by the rules in {@code
 * Edits}. A parent names a child by a {@code PageRef}, and a {@code PageSource} finds it. A {@code
 * Revision} turns a changed head into the pages to write, and into an {@code OrphanPages} of those
 * that it no longer names.
 *
 * <p>A {@code Comparison} tells an import whether a stored collection equals one in memory.
 */
package io.flotilla.shardkv.redis.pages;
