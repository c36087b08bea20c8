/** Keeps a group's data at one log position while a backup tool reads it. */
package io.flotilla.shardkv.backup;
