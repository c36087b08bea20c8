package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recovers the log at a start, and tells a torn write from corruption.
 *
 * <p>Both look like a batch with a wrong checksum, but they need opposite treatment. A power loss
 * tears the batch that was being written. Nobody was promised that batch, so it can be dropped, and
 * refusing to start would turn every power loss into an outage. Corruption hits a batch that was
 * synced and acknowledged.
 *
 * <p>Truncating the log at the first bad checksum therefore does not work. If a bit flips in batch
 * 5 of 9, the node would silently forget five batches of entries and votes. It could then vote
 * twice in one term, or help to elect a leader that lacks a committed entry.
 *
 * <p>So batches are numbered without gaps, and each records the last one that was synced before it.
 * Recovery reads on past a bad batch to find the highest such watermark. <b>Invariant:</b> the log
 * is never truncated at or below the watermark. A bad batch there is corrupt: {@link LogRepair}
 * marks the groups that may be affected, and the others continue. A bad batch above the watermark
 * is torn, and is dropped with all later ones. Damage to the very last batch looks the same, and
 * only a peer can reveal it.
 *
 * <p>A readable batch need not be durable either, because a killed process leaves its writes in the
 * page cache. So recovery syncs everything that it has read before any replica relies on it.
 *
 * <p>Log loop only.
 */
public final class WalRecovery {
  private final WalConfig config;
  private final WalLocation location;
  private final SegmentFiles files;
  private final LogScan scan;

  /**
   * An opened log.
   *
   * @param wal ready to append
   * @param groups its synced content, by group id
   * @param torn the dropped tail, if any
   * @param damage new corruption, or earlier corruption from which the named groups have not
   *     recovered yet
   */
  public record Result(
      Wal wal, List<RecoveredGroup> groups, Optional<TornTail> torn, Optional<WalDamage> damage) {}

  /**
   * A batch, never acknowledged, that was dropped with what followed it.
   *
   * @param file the file it was in
   * @param offset where in the file
   * @param batch its number
   */
  public record TornTail(String file, long offset, long batch) {}

  /** The initial state of a {@link Wal}. */
  record Found(
      LogTail tail,
      LogIndex index,
      List<RecoveredGroup> groups,
      Optional<TornTail> torn,
      Optional<WalDamage> damage) {}

  WalRecovery(WalLocation location, WalConfig config) {
    this.config = config;
    this.location = location;
    this.files = new SegmentFiles(location.disk(), location.directory());
    this.scan = new LogScan(location, files);
  }

  Found recover(EntryReader reader) throws DiskException, WalDamage {
    files.prepare();
    List<Segment> opened = open();
    try {
      return recover(new ArrayList<>(opened), reader);
    } catch (DiskException | WalDamage failure) {
      opened.forEach(Segment::close);
      throw failure;
    }
  }

  /** Creates a log, with its first batch, if there is none. */
  void create() throws DiskException {
    files.prepare();
    if (files.ids().isEmpty()) {
      Segment first = files.createUninitialized(1, 0);
      first.claim(config.aheadBytes(), config.aheadBytes(), config.segmentBytes());
      LogWatermarks watermarks = new LogWatermarks(0, 1, 1, 0, 0);
      first.write(
          BatchHeader.empty(
              BatchHeader.ALIGN, 1, new BatchHeader.Place(location.store(), 1, 0, watermarks)));
      first.sync();
      files.publish(first);
      first.close();
    }
  }

  /**
   * Judges the log as {@link #recover} would, and changes nothing: for tools, while no node has it
   * open.
   *
   * @return what a start would drop
   * @throws WalDamage if a start would be refused, or would have to fetch something from peers
   */
  Optional<TornTail> judge() throws DiskException, WalDamage {
    List<Segment> opened = open();
    try {
      List<Segment> segments = new ArrayList<>(opened);
      Replay replay = scan.replay(segments);
      if (replay.isCorrupt()) {
        throw scan.corruption(replay, scan.suspects(segments, replay.watermarks()).found());
      }
      scan.refuseHoles(segments, replay.index());
      Optional<WalDamage> lost = scan.lost(replay.index());
      if (lost.isPresent()) {
        throw lost.get();
      }
      return replay.leftovers() ? Optional.of(torn(replay)) : Optional.empty();
    } finally {
      opened.forEach(Segment::close);
    }
  }

  private Found recover(List<Segment> segments, EntryReader reader)
      throws DiskException, WalDamage {
    List<Segment> opened = List.copyOf(segments);
    Replay replay = scan.replay(segments);
    delete(opened.subList(0, opened.size() - segments.size()));
    Optional<WalDamage> corruption = Optional.empty();
    // SAFETY rot-is-never-cut: acknowledged batches are never dropped as torn
    if (replay.isCorrupt()) {
      corruption = Optional.of(heal(segments, replay));
      replay = scan.replay(segments);
      if (replay.isCorrupt()) {
        throw new DiskException.Broken("the log does not read back as it was written");
      }
    }
    scan.refuseHoles(segments, replay.index());
    Optional<TornTail> torn = dropTorn(segments, replay);
    sync(segments, replay.unsynced());
    LogTail tail =
        new LogTail(
            config,
            location.store(),
            files,
            segments,
            replay.lastBatch(),
            replay.watermarksOfTaken());
    List<RecoveredGroup> groups = reader.readAll(replay.index());
    Optional<WalDamage> lost = scan.lost(replay.index());
    return new Found(tail, replay.index(), groups, torn, corruption.or(() -> lost));
  }

  /** Repairs the log and updates {@code segments}. */
  private WalDamage heal(List<Segment> segments, Replay replay) throws DiskException, WalDamage {
    SuspectGroups suspects = scan.suspects(segments, replay.watermarks());
    WalDamage corruption = scan.corruption(replay, suspects.found());
    Gaps gaps = scan.gaps(segments, replay.watermarks());
    List<Gaps.Patch> patches = gaps.found();
    sync(segments, gaps.unsynced());
    // No segment may be marked obsolete before the log is replayed again.
    segments.forEach(Segment::pin);
    LogTail tail =
        new LogTail(
            config, location.store(), files, segments, gaps.lastBatch(), replay.watermarks());
    LogRepair repair = new LogRepair(config, location.store(), tail);
    repair.mark(suspects);
    for (Gaps.Patch patch : patches) {
      repair.fill(patch);
    }
    segments.clear();
    segments.addAll(tail.segments());
    return corruption;
  }

  /** Syncs the recovered data before anything relies on it. */
  private void sync(List<Segment> segments, List<Replay.Taken> unsynced) throws DiskException {
    for (Replay.Taken taken : unsynced) {
      // An earlier process may have failed to sync this batch. The kernel then marks its pages
      // clean, and no later sync would write them.
      // SAFETY unsynced-is-written-again: a failed sync leaves pages clean that are not on disk
      taken.segment().rewrite(taken.offset(), taken.length());
    }
    for (Segment segment : segments) {
      // SAFETY recovered-is-synced-first: a killed process leaves its log in the page cache
      segment.syncAlways();
    }
    files.sync();
  }

  private List<Segment> open() throws DiskException, WalDamage {
    List<Segment> segments = new ArrayList<>();
    for (long id : files.ids()) {
      segments.add(files.open(id));
    }
    if (segments.isEmpty()) {
      throw new WalDamage(files.path(1), 0, List.of(), "there is no log");
    }
    return segments;
  }

  private void delete(List<Segment> segments) throws DiskException {
    if (!segments.isEmpty()) {
      segments.forEach(Segment::close);
      files.delete(segments.stream().map(Segment::id).toList());
    }
  }

  /**
   * Erases everything after the last replayed batch. Otherwise a dropped batch could line up after
   * a shorter new one and be replayed later.
   */
  private Optional<TornTail> dropTorn(List<Segment> segments, Replay replay) throws DiskException {
    Segment last = replay.lastTaken();
    List<Segment> behind = segments.subList(segments.indexOf(last) + 1, segments.size());
    int end = replay.endOf(last);
    if (end > last.position()) {
      // SAFETY torn-tail-is-wiped: a dropped batch never lines up again
      last.wipe(end);
    }
    delete(behind);
    behind.clear();
    return replay.leftovers() ? Optional.of(torn(replay)) : Optional.empty();
  }

  private TornTail torn(Replay replay) {
    Replay.Break broke = replay.broke();
    return new TornTail(files.path(broke.segment()), broke.offset(), replay.nextBatch());
  }
}
