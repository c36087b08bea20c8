/**
 * Keeps a cluster's feed beside its backups, and replays it to a moment.
 *
 * <p>The archive is a log of numbered {@code Pieces}. A {@code Piece} holds the changes between two
 * cuts, in the format of {@code PieceFile}. The {@code Archiver} appends them, a {@code Replay}
 * finds those that lead from a backup to a {@code RestorePoint}, and an {@code ArchiveSurvey}
 * checks them all. {@code ClockRegressions} notices times that go back. This package knows a backup
 * only by its cut, and {@code copies.backup} joins the two.
 */
package io.flotilla.copies.archive;
