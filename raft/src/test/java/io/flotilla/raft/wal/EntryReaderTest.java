package io.flotilla.raft.wal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import org.junit.jupiter.api.Test;

/** Validation of the entries that a start reads back. */
class EntryReaderTest {
  @Test // the replica would vote with a log shorter than the one it has acknowledged
  void aLogThatReadsBackShorterThanItsIndexSaysIsRefused() throws DiskException {
    WalStore store = new WalStore(1);
    Segment segment = new Segment(1, store.disk().create("segment"));
    LogIndex index = new LogIndex();
    index.of(new GroupId(1, 1)).entries(new EntryRuns.Run(2, 3, segment, 0, 0));
    assertThatThrownBy(() -> new EntryReader().readAll(index))
        .isInstanceOf(DiskException.Broken.class)
        .hasMessageContaining("reads back up to 0, not 3");
  }
}
