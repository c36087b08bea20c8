/** Opens views of single groups for backups and recoveries, and reads the pages of backups. */
package io.flotilla.shardkv.backup;
