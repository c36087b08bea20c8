/**
 * The commands for backups, the archive and restores. Their logic is in {@code io.flotilla.copies},
 * which {@code ShellSeams} joins to this process. {@code Failures} gives its failures their exit
 * codes, and {@code BackupNotice} reports a good backup to a node, for its metrics.
 */
package io.flotilla.deploy.backup;
