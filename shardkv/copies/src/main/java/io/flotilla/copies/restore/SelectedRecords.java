package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.Records;
import io.flotilla.copies.Workers;
import io.flotilla.copies.backup.BackupIndex;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The records that a restore selects, under the keys that they get: those of the backup, and then
 * the changes that follow it.
 *
 * @param onRead runs for each record, also for the long rows of them that are not selected
 */
record SelectedRecords(
    Restore.Options options,
    SavedBackup backup,
    Restore.Sequel changes,
    BrokenCollectionFilter collections,
    Runnable onRead)
    implements Records {

  /** Passes all but the keys of locks, one part after the other. */
  @Override
  public void write(JsonLine.Sink sink) throws IOException {
    for (List<BackupIndex.Run> part : backup.parts()) {
      ofPart(part, /* withLocks= */ false).write(sink);
    }
    ofChanges(/* withLocks= */ false).write(sink);
  }

  /** Passes the same records, those of the backup on several threads. */
  void writeInParallel(CopySeams seams, JsonLine.Sink sink) throws IOException {
    Workers.forEach(
        seams, backup.parts(), part -> ofPart(part, /* withLocks= */ false).write(sink));
    ofChanges(/* withLocks= */ false).write(sink);
  }

  /** Those of one part of the backup that no change replaces. */
  Records ofPart(List<BackupIndex.Run> part, boolean withLocks) {
    return sink ->
        backup.read(
            part,
            saved -> {
              if (!changes.replaces(saved.key())) {
                pass(saved, withLocks, sink);
              }
            });
  }

  Records ofChanges(boolean withLocks) {
    return sink -> changes.write(saved -> pass(saved, withLocks, sink));
  }

  private void pass(JsonLine.Change saved, boolean withLocks, JsonLine.Sink sink)
      throws IOException {
    onRead.run();
    if (options.chooses(saved.key())
        && (withLocks || !LockKeys.is(saved.key()))
        && !collections.isLeftOut(saved.key())) {
      sink.write(saved.at(renamed(saved.key())));
    }
  }

  /** A page follows its head, which may come into another slot. */
  private ByteString renamed(ByteString key) {
    Optional<PageKey> page = PageKey.parse(key);
    if (page.isPresent()) {
      return new PageKey(renamed(page.get().head()), page.get().id(), page.get().number()).bytes();
    }
    ByteString renamed = options.into().concat(key.substring(options.prefix().size()));
    if (renamed.size() > KeyLimits.KEY_BYTES_MAX) {
      throw new FlotillaException(
          FlotillaException.Code.INVALID_ARGUMENT,
          "a key would have "
              + renamed.size()
              + " bytes, and may have "
              + KeyLimits.KEY_BYTES_MAX
              + ", so choose a shorter --into-prefix");
    }
    return renamed;
  }
}
