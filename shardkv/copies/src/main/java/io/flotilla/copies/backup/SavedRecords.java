package io.flotilla.copies.backup;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.copies.line.JsonLine;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Function;

/** The records of one shard in a backup, by ascending key. Holds one line of each run in memory. */
final class SavedRecords implements ShardDiff.Records, Closeable {
  private final Closer readers = Closer.create();
  private final boolean isMerging;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(
          Comparator.comparing((Head head) -> head.change().key(), KeyOrder.UNSIGNED)
              .thenComparingInt(head -> head.run().age()));

  /** Opens runs. */
  interface Files {
    InputStream open(BackupIndex.Run run) throws IOException;
  }

  private record OpenRun(StoredFile file, int age, BufferedReader lines) {}

  private record Head(JsonLine.Change change, OpenRun run) {}

  /**
   * @param runs oldest first
   */
  SavedRecords(List<BackupIndex.Run> runs, Function<BackupIndex.Run, StoredFile> names, Files files)
      throws IOException {
    this.isMerging = runs.size() > 1;
    int age = runs.size();
    try {
      for (BackupIndex.Run run : runs) {
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(files.open(run), StandardCharsets.UTF_8));
        advance(new OpenRun(names.apply(run), age--, readers.register(lines)));
      }
    } catch (IOException | RuntimeException failure) {
      readers.close();
      throw failure;
    }
  }

  @Override
  public Optional<JsonLine.Change> next() throws IOException {
    while (!heads.isEmpty()) {
      JsonLine.Change newest = heads.element().change();
      while (!heads.isEmpty() && heads.element().change().key().equals(newest.key())) {
        OpenRun run = heads.remove().run();
        Optional<ByteString> next = advance(run);
        // One run may have any order, as in the oldest backups.
        // SAFETY merged-runs-ascend: an old record would win over a newer one, or a deletion
        if (isMerging
            && next.isPresent()
            && KeyOrder.UNSIGNED.compare(next.get(), newest.key()) <= 0) {
          throw run.file().damaged("its keys are not in ascending order");
        }
      }
      if (newest.value().isPresent()) {
        return Optional.of(newest);
      }
    }
    return Optional.empty();
  }

  /** Passes on all remaining records. */
  void drainTo(JsonLine.Sink sink) throws IOException {
    for (var record = next(); record.isPresent(); record = next()) {
      sink.write(record.get());
    }
  }

  @Override
  public void close() throws IOException {
    readers.close();
  }

  /** Reads the next record of a run, if it has one, and returns its key. */
  private Optional<ByteString> advance(OpenRun run) throws IOException {
    String line = run.lines().readLine();
    if (line == null) {
      return Optional.empty();
    }
    try {
      JsonLine.Change change = JsonLine.readChange(line);
      heads.add(new Head(change, run));
      return Optional.of(change.key());
    } catch (BadRecord bad) {
      throw run.file().damaged(String.valueOf(bad.getMessage()));
    }
  }
}
