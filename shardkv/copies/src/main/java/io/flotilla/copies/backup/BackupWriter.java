package io.flotilla.copies.backup;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.common.io.CountingOutputStream;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.Workers;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.storage.Place;
import io.flotilla.copies.storage.Upload;
import io.flotilla.v1.UserList;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/** The files of a backup while it is written. Each shard is written by one thread at a time. */
final class BackupWriter implements Closeable {
  /** Begins the name of every file of records. */
  static final String PREFIX = "records-";

  /** The size at which a shard continues in another file. S3 copies at most 5 GB at once. */
  private static final long FILE_BYTES = 1L << 30;

  private static final int BUFFER_BYTES = 1 << 16;

  private final Place place;
  private final String prefix;
  private final Optional<SavedBackup> base;
  private final CopySeams seams;
  private final Checksums written = new Checksums(new ConcurrentSkipListMap<>());
  private final SortedMap<Integer, BackupIndex.Shard> shards = new ConcurrentSkipListMap<>();
  private final Map<Integer, Long> keys = new ConcurrentSkipListMap<>();
  private final AtomicInteger files = new AtomicInteger();

  /** The shards in which a later run replaces records of an earlier one. */
  private final Set<Integer> layered = new ConcurrentSkipListSet<>();

  /** The broken collections of each shard that was searched for them. */
  private final Map<Integer, List<ByteString>> broken = new ConcurrentSkipListMap<>();

  /** The files to delete if the backup fails. */
  private final Queue<StoredFile> unsealed = new ConcurrentLinkedQueue<>();

  /** Produces the next changes of a shard. */
  interface Source {
    /** Writes records and deletions by ascending key, and returns the shard's version. */
    long writeTo(JsonLine.Sink run) throws IOException;
  }

  /**
   * @param prefix begins the name of each file of records, relative to {@code place}
   * @param base the backup whose runs this one may share
   */
  BackupWriter(Place place, String prefix, Optional<SavedBackup> base, CopySeams seams) {
    this.place = place;
    this.prefix = prefix;
    this.base = base;
    this.seams = seams;
  }

  boolean isIncremental() {
    return base.isPresent();
  }

  boolean has(int shard) {
    return shards.containsKey(shard);
  }

  /** The shard as this backup has it so far, or else as the base has it. */
  BackupIndex.Shard known(int shard) {
    return Optional.ofNullable(shards.get(shard))
        .or(() -> base.flatMap(SavedBackup::index).map(index -> index.shards().get(shard)))
        .orElse(BackupIndex.Shard.EMPTY);
  }

  SavedRecords read(BackupIndex.Shard shard) throws IOException {
    return new SavedRecords(
        shard.runs(), run -> StoredFile.of(placeOf(run), run.file()), this::open);
  }

  /** Makes the shard {@code before} followed by new changes. A failure changes nothing. */
  void extend(int shard, BackupIndex.Shard before, Source source) throws IOException {
    try (Pass pass = new Pass(before.runs())) {
      long version = source.writeTo(pass);
      pass.endFile();
      shards.put(shard, new BackupIndex.Shard(version, pass.runs));
      if (before.runs().isEmpty()) {
        keys.put(shard, pass.keys);
      } else if (pass.lines > 0) {
        keys.merge(shard, pass.keys, Long::sum);
        layered.add(shard);
      }
    }
  }

  /** Records all broken collections of a shard, as it was last extended. */
  void noteBroken(int shard, List<ByteString> collections) {
    broken.put(shard, collections);
  }

  private Optional<List<ByteString>> brokenIfKnown() {
    return broken.keySet().containsAll(shards.keySet())
        ? Optional.of(broken.values().stream().flatMap(List::stream).toList())
        : Optional.empty();
  }

  /** The records and deletions that this backup adds to its base, without pages. */
  long keys() {
    return keys.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Leaves one record for each key in a full backup, so that its files together are an export. */
  void mergeRuns() throws IOException {
    if (base.isEmpty()) {
      Workers.forEach(seams, List.copyOf(layered), this::mergeRuns);
    }
  }

  private void mergeRuns(int shard) throws IOException {
    BackupIndex.Shard passes = known(shard);
    try (SavedRecords records = read(passes)) {
      extend(
          shard,
          BackupIndex.Shard.EMPTY,
          run -> {
            records.drainTo(run);
            return passes.version();
          });
    }
    for (BackupIndex.Run run : passes.runs()) {
      BestEffortDelete.ifAllowed(seams, StoredFile.of(place, run.file())::delete);
    }
  }

  /**
   * Completes the backup at {@code home}, from where the names of its records must lead to them.
   */
  void seal(
      Place home,
      String cluster,
      ShardMap map,
      Manifest.Coverage coverage,
      UserList users,
      long pieces)
      throws IOException {
    Checksums all = new Checksums(new ConcurrentSkipListMap<>());
    SortedMap<Integer, BackupIndex.Shard> index = new ConcurrentSkipListMap<>();
    Workers.forEach(
        seams,
        shards.entrySet(),
        shard -> {
          List<BackupIndex.Run> runs = new ArrayList<>();
          for (BackupIndex.Run run : shard.getValue().runs()) {
            BackupIndex.Run listed = isOwn(run) ? run : share(run, home);
            Checksums sums = isOwn(run) ? written : base.orElseThrow().checksums();
            all.files().put(listed.file(), sums.of(placeOf(run), run.file()));
            runs.add(listed);
          }
          index.put(shard.getKey(), new BackupIndex.Shard(shard.getValue().version(), runs));
        });
    // A pass that was cut short may have finished some files.
    for (String file : Sets.difference(written.files().keySet(), all.files().keySet())) {
      BestEffortDelete.ifAllowed(seams, StoredFile.of(place, file)::delete);
    }
    BackupIndex described =
        base.flatMap(SavedBackup::index)
            .map(old -> new BackupIndex(old.increments() + 1, old.fullBytes(), index))
            .orElse(new BackupIndex(0, BackupIndex.bytes(index), index));
    write(home, all, BackupIndex.NAME, described.encode());
    write(home, all, SavedBackup.USERS, users.toByteArray());
    write(
        home,
        all,
        Manifest.NAME,
        Manifest.encode(cluster, map, home.encoding().id(), coverage, pieces, brokenIfKnown()));
    // SAFETY listed-files-stay: the list may arrive even if its upload seems to fail
    unsealed.clear();
    home.write(Checksums.NAME, all.encode());
  }

  /** Frees the space of a backup that was not sealed. */
  @Override
  public void close() throws IOException {
    for (StoredFile file : unsealed) {
      file.delete();
    }
  }

  /**
   * Two backups in one pool refer to the same file. Otherwise the new one gets a link or a copy.
   */
  private BackupIndex.Run share(BackupIndex.Run run, Place home) throws IOException {
    StoredFile file = StoredFile.of(placeOf(run), run.file());
    boolean isShared = StoredFile.isPooled(run.file()) && StoredFile.isPooled(prefix);
    String name = isShared ? run.file() : file.name();
    if (!isShared) {
      try {
        home.storage().link(file.place().storage(), name);
      } catch (NoSuchFileException gone) {
        throw CopyFailure.unavailable(
            "%s: was deleted while the new backup built on it", file.place().storage().path(name));
      }
      unsealed.add(new StoredFile(home, name));
    }
    return new BackupIndex.Run(name, 0, run.bytes());
  }

  private void write(Place home, Checksums all, String name, byte[] content) throws IOException {
    home.write(name, content);
    unsealed.add(new StoredFile(home, name));
    all.files().put(name, Hashing.sha256().hashBytes(content).toString());
  }

  private boolean isOwn(BackupIndex.Run run) {
    return written.files().containsKey(run.file());
  }

  private Place placeOf(BackupIndex.Run run) {
    return isOwn(run) ? place : base.orElseThrow().place();
  }

  private InputStream open(BackupIndex.Run run) throws IOException {
    return isOwn(run) ? written.open(place, run.file()) : base.orElseThrow().open(run);
  }

  private String nextName() {
    String name;
    do {
      name = String.format(Locale.ROOT, "%s%05d.jsonl", prefix, files.incrementAndGet());
    } while (base.isPresent() && base.get().checksums().files().containsKey(name));
    return name;
  }

  /** Writes changes of one shard, a line for each. Without changes it writes no file. */
  private final class Pass implements JsonLine.Sink, Closeable {
    private final List<BackupIndex.Run> runs;
    private Optional<OpenFile> open = Optional.empty();
    private long lines;
    private long keys;

    private record OpenFile(
        String name, Upload upload, HashingOutputStream hash, CountingOutputStream out) {}

    Pass(List<BackupIndex.Run> earlier) {
      this.runs = new ArrayList<>(earlier);
    }

    @Override
    public void write(JsonLine.Change change) throws IOException {
      if (open.isEmpty()) {
        String name = nextName();
        Upload upload = StoredFile.of(place, name).create();
        HashingOutputStream hash = new HashingOutputStream(Hashing.sha256(), upload);
        CountingOutputStream out =
            new CountingOutputStream(new BufferedOutputStream(hash, BUFFER_BYTES));
        open = Optional.of(new OpenFile(name, upload, hash, out));
      }
      JsonLine.write(open.get().out(), change);
      open.get().out().write('\n');
      lines++;
      keys += change.keys();
      if (open.get().out().getCount() >= FILE_BYTES) {
        endFile();
      }
    }

    void endFile() throws IOException {
      if (open.isPresent()) {
        OpenFile file = open.get();
        file.out().flush();
        file.upload().finish();
        unsealed.add(StoredFile.of(place, file.name()));
        written.files().put(file.name(), file.hash().hash().toString());
        runs.add(new BackupIndex.Run(file.name(), 0, file.out().getCount()));
        close();
      }
    }

    @Override
    public void close() throws IOException {
      if (open.isPresent()) {
        open.get().upload().close();
        open = Optional.empty();
      }
    }
  }
}
