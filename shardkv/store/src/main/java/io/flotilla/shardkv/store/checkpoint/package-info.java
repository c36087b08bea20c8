/**
 * The checkpoints of one store: their layers, their manifest and their directory. The format is in
 * docs/formats/checkpoint.md.
 *
 * <pre>
 * Checkpoint, Layer             immutable layers of sorted tables
 * ├ ListedRows                  finds a batch of rows in them
 * └ DeadSpace                   the dead bytes that are worth reclaiming
 * Manifest, LayerEntry          list the files of a checkpoint
 * └ ManifestCodec, HeaderCodec  that list as bytes
 * CheckpointDirectory           commits checkpoints, and deletes unused files
 * ├ ManifestFile                reads the manifest in force, or a condemned one
 * └ OrphanFiles                 the files that no manifest lists, and when they go
 * </pre>
 */
package io.flotilla.shardkv.store.checkpoint;
