/**
 * Asks the replicas of one group directly, for the backups, comparisons and recoveries of {@code
 * flotilla ctl}. Applications reach the controller through {@code AdminClient}.
 *
 * <pre>
 * ReplicaClient                the calls
 * ├ LeaderCalls                repeats a request until the leader answers
 * └ Verification               has all replicas digest their data, and collects the digests
 * GroupBackup, BackupView      the data of one group that a node keeps; that of all groups
 * BackupPage, ChangePage       rows of that data
 * ReplicaState, ReplicaDigest  what a replica says of its log, and of its data
 * Maintenance                  what these calls and those of AdminClient use of a client
 * </pre>
 */
package io.flotilla.client.admin;
