package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a start would find the log that is being written. Log loop only.
 *
 * <p>An open file takes writes and syncs after it was deleted, replaced or overwritten, and the log
 * hardly ever reads. So this opens each segment by its name, and looks for its first and its last
 * batch. Damage between them is left to recovery, which repairs it.
 */
record LogPresence(SegmentFiles files, long store) {
  /** What is wrong with the first of {@code segments} that is not in its place. */
  Optional<String> fault(List<Segment> segments) {
    try {
      List<Long> present = files.ids();
      for (Segment segment : segments) {
        if (!present.contains(segment.id())) {
          return Optional.of("its log file " + files.path(segment.id()) + " is missing");
        }
        if (!isInPlace(segment)) {
          return Optional.of(
              "its log file " + files.path(segment.id()) + " was overwritten or replaced");
        }
      }
      return Optional.empty();
    } catch (DiskException failure) {
      return Optional.of("its log cannot be read: " + failure.getMessage());
    }
  }

  private boolean isInPlace(Segment segment) throws DiskException {
    try (DiskFile named = files.openFile(segment.id())) {
      return segment.position() == 0
          || (named.size() >= segment.position()
              && hasBatch(named, segment.id(), 0)
              && hasBatch(named, segment.id(), segment.lastWritten()));
    }
  }

  private boolean hasBatch(DiskFile file, long segment, int offset) throws DiskException {
    ByteBuffer start = ByteBuffer.allocate(BatchHeader.FIXED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    file.read(offset, start);
    return BatchHeader.belongsAt(start, store, segment, offset);
  }
}
