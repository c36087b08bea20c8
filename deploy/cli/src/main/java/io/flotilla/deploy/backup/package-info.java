/**
 * Backups: files of records with checksums, which hold the cluster at one cut.
 *
 * <pre>
 * BackupCommand, BackupJob         choose the place and the base of a backup
 * ├ BackupSeries                   numbered backups below one directory
 * │ └ LinkedSeries, PooledSeries   share files by hard links; in an object store
 * ├ Backup, ShardChanges           copy every shard from a view; compare one with its last copy
 * ├ BackupWriter                   writes the files
 * └ BackupNotice                   reports a good backup to a node, for its metrics
 * SavedBackup                      reads a backup of any release
 * ├ Manifest, BackupIndex          what it holds; the sorted runs of each shard
 * ├ Checksums, StoredFile          the list that completes it; where a listed file is
 * └ SavedRecords                   merges a shard's runs; the newest record wins
 * RestoreCommand, Restore          check a backup and load it
 * ├ RestoreOptions, Risk           what it may write; what needs a flag of its own
 * ├ Destination, Batches           where the records go; how they are sent
 * └ ClusterDestination, PrefixDestination
 * ArchiveCommand, ArchivedCluster  run the archiver of deploy.archive on a cluster and its series
 * ArchivedChanges                  the part of the archive that ctl restore --to adds to a backup
 * VerifyBackupCommand              reads a backup without a cluster
 * RecoveryDirectory                the directory of ctl recover --save
 * SavedUsers                       copies the users out of a cluster and into another
 * Workers, Tally, PrivateFiles     several shards at once; their progress; rights of a directory
 * </pre>
 */
package io.flotilla.deploy.backup;
