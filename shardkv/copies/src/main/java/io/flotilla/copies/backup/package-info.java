/**
 * Writes and reads backups: files of records with checksums, which hold the cluster at one cut.
 *
 * <pre>
 * BackupJob                       chooses the place and the base of a backup
 * ├ BackupSeries, Retention       numbered backups below one directory; which of them stay
 * │ ├ RetentionGuard              which stay because the newer ones lack something
 * │ └ LinkedSeries, PooledSeries  share files by hard links; in an object store
 * ├ ShardCopier, ShardDiff        copy every shard from a view; compare one with its last copy
 * ├ PagePrefetcher                reads ahead for the next shards
 * └ BackupWriter                  writes the files
 * SavedBackup                     reads a backup of any release
 * ├ Manifest, BackupIndex         what it holds; the sorted runs of each shard
 * ├ Checksums, StoredFile         the list that completes it; where a listed file is
 * ├ CheckedFile                   a second reading, which gives only what the first has checked
 * └ SavedRecords                  merges a shard's runs; the newest record wins
 * ArchiveJob                      runs the archiver on a cluster and its series
 * BackupVerifier                  reads backups and the archive without a cluster
 * PartialBackup                   makes a backup of the shards that a recovery has saved
 * SavedUsers                      copies the users out of a cluster and into another
 * DataOrigin                      whether the data and users are a primary's, and how old
 * BestEffortDelete                deletes files where the store allows it
 * </pre>
 */
package io.flotilla.copies.backup;
