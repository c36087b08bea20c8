/**
 * Makes one call out of many calls of any {@code KeyValueStore}.
 *
 * <pre>
 * BulkCall      reads, writes or deletes many keys, each by a call of its own
 * RangeDelete   deletes a range in steps, a few shards at a time
 * </pre>
 */
package io.flotilla.client.bulk;
