/**
 * Reads a range of keys from the owners of all shards, also while shards move.
 *
 * <pre>
 * Owners       who answers for the shards: LiveOwners, or a view
 * RangeCall    asks the owners, and keeps the deadline
 * ├ Scan       fetches one page
 * │ └ ScanRows merges the owners' rows
 * ├ ViewScan   fetches a large page of a view
 * │ └ OwnerRows, ReadAhead  keep the rows that belong to the next page
 * └ Count      adds up what the owners count
 * </pre>
 */
package io.flotilla.client.scan;
