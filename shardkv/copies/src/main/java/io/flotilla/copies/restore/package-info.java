/**
 * Loads a backup, and the archived changes after it, into a cluster or a prefix.
 *
 * <pre>
 * Restore, RestoreRisk      checks a backup and loads it; what needs a flag of its own
 * ├ RestorePlan             what it does to versions, users, receipts, expired records and tables
 * │ └ RestoreFacts          what that follows from
 * ├ SelectedRecords         the chosen records under their new keys
 * ├ LatestChanges           the last archived change of each key
 * ├ RemainingKeySearch      whether any key is left, if those changes do not fit in memory
 * ├ LostHistoryCheck        notices that the archive ends in a lost history
 * ├ BrokenCollectionFilter  keeps broken collections away from live keys
 * │ └ ArchivedCollections   finds those that the archive breaks, also for a check of the series
 * ├ RestoredReceipts        takes the receipts of a prefix's work back with it
 * │ └ AbsentWork            those that a restore of missing keys must not add
 * ├ Reserving               keeps other writers, or all clients, out of the cluster
 * ├ SavedVersions           the floor of versions, and which clusters need none
 * └ RecordLoader            writes the records
 *   ├ LiveDeadlines         what the keys with a sliding TTL keep
 *   └ BatchSender           sends the records to a destination
 * Destination               where the records go
 * ├ ClusterDestination      a whole cluster, which it reserves
 * │ └ RestoredParts         what a repeated restore can leave out
 * ├ PrefixDestination       a prefix whose other keys it deletes
 * │ └ SurplusKeys           those keys
 * ├ ClosedDestination       the same for all keys, in a closed cluster
 * ├ AddingDestination       a new prefix, or the missing keys
 * │ └ KeptCollections       what a restore of missing keys must warn of
 * └ RestorePreview          a dry run, which only compares
 * </pre>
 */
package io.flotilla.copies.restore;
