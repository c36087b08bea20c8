/**
 * Finds damage in the files of a checkpoint, and mends it or sets the checkpoint aside.
 *
 * <pre>
 * Scrubber             rereads files to find damage
 * DamageCheck          says what is proved about a file after a failed read
 * ParityFiles          keeps the side files that mend a damaged page
 * CondemnedCheckpoint  sets a checkpoint aside, and takes it back
 * </pre>
 */
package io.flotilla.shardkv.store.integrity;
