/**
 * Backups: files of records with checksums, which hold the cluster at one cut.
 *
 * <pre>
 * BackupJob                        chooses the place and the base of a backup
 * ├ BackupSeries, Retention        numbered backups below one directory; which of them stay
 * │ ├ RetentionGuard                   which stay because the newer ones lack something
 * │ └ LinkedSeries, PooledSeries   share files by hard links; in an object store
 * ├ Backup, ShardDiff           copy every shard from a view; compare one with its last copy
 * ├ PagePrefetcher                     reads ahead for the next shards
 * └ BackupWriter                   writes the files
 * SavedBackup                      reads a backup of any release
 * ├ Manifest, BackupIndex          what it holds; the sorted runs of each shard
 * ├ Checksums, StoredFile          the list that completes it; where a listed file is
 * ├ CheckedFile                    a second reading, which gives only what the first has checked
 * └ SavedRecords                   merges a shard's runs; the newest record wins
 * Restore, Risk                    checks a backup and loads it; what needs a flag of its own
 * ├ LatestChanges                    the last archived change of each key
 * ├ LostHistoryCheck                   notices that the archive ends in a lost history
 * ├ RemainingKeySearch                      whether any key is left, if those changes do not fit
 * ├ BrokenCollectionFilter            keeps broken collections away from live keys
 * ├ KeptCollections                what a restore of missing keys must warn of
 * ├ LiveDeadlines                  what the keys with a sliding TTL keep
 * ├ Destination, Batches           where the records go; how they are sent
 * ├ ClusterDestination             a whole cluster, which it reserves
 * │ └ RestoredParts                  what a repeated restore can leave out
 * ├ PrefixDestination              a prefix whose other keys it deletes
 * ├ AddingDestination              a new prefix, or the missing keys
 * └ Preview                        a dry run, which only compares
 * ArchiveJob                       runs the archiver on a cluster and its series
 * Verification                     reads backups and the archive without a cluster
 * PartialBackup                    makes a backup of the shards that a recovery has saved
 * SavedUsers                       copies the users out of a cluster and into another
 * DataOrigin                       whether the data and users are a primary's, and how old
 * Cleanup                          deletes files where the store allows it
 * Workers, Tally                   several shards at once; their progress
 * </pre>
 */
package io.flotilla.copies.backup;
