/**
 * What backups, the archive and restores share. They are blocking code, which reaches threads,
 * clocks and the user only through {@link io.flotilla.copies.CopySeams}, so that the simulator can
 * run it. It ends with a {@link io.flotilla.copies.CopyFailure} if it cannot do its work. {@link
 * io.flotilla.copies.WriteVersions} tells them and the mirror when a key was last written. {@link
 * io.flotilla.copies.LiveWriter} puts saved records into a cluster that serves, and {@link
 * io.flotilla.copies.collections.CollectionLevel} knows whether a cluster can take collections.
 * {@code ClusterClock} says whether a record has expired.
 *
 * <p>{@code PageWalk} finds broken collections for everything that checks, copies or brings one in.
 * {@code PageLinks} reads their rows, {@code LiveCollections} gives it those of a cluster, and
 * {@code BrokenCollections} words the result.
 */
package io.flotilla.copies;
