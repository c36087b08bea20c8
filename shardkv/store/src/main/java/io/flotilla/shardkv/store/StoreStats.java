package io.flotilla.shardkv.store;

/**
 * The size of a store.
 *
 * @param rows the row count; rows overwritten or removed since the last checkpoint may count until
 *     the next
 * @param liveBytes bytes of keys and values, with the same caveat
 * @param overlayBytes estimated heap of the changes that no checkpoint holds yet
 * @param diskBytes bytes of the tables of all current or pinned checkpoints, excluding one being
 *     written
 */
public record StoreStats(long rows, long liveBytes, long overlayBytes, long diskBytes) {}
