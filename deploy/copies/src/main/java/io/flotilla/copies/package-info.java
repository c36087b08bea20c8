/**
 * What backups, the archive and restores share. They are blocking code, which reaches threads,
 * clocks and the user only through {@link io.flotilla.copies.CopySeams}, so that the simulator can
 * run it. It ends with a {@link io.flotilla.copies.CopyFailure} if it cannot do its work. {@link
 * io.flotilla.copies.Rewrites} tells them and the mirror when a key was last written.
 */
package io.flotilla.copies;
