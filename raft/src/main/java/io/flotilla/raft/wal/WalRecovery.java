package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a log back after a start and decides what an unreadable batch means.
 *
 * <p>Batches are numbered without gaps, and each says which one was synced before it. So a batch
 * that cannot be read is torn if no other calls it synced: nobody was promised anything that stands
 * in it, and it is dropped with what follows. If one does, it is rot, and the log is never cut
 * there: every group it may have told of is marked as one that has lost something ({@link
 * Healing}), the others go on. Log loop only.
 */
public final class WalRecovery {
  private final WalConfig config;
  private final WalHome home;
  private final SegmentFiles files;
  private final LogReading reading;

  /**
   * An opened log.
   *
   * @param wal ready to append
   * @param groups what it holds, in the order of their ids; all of it synced
   * @param torn what was dropped, if the end was not as a clean stop leaves it
   * @param damage what was found to be rotten, if that is new or some group has not yet got back
   *     what it has lost; names those groups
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

  /** What {@link Wal} goes on with. */
  record Found(
      LogTail tail,
      LogIndex index,
      List<RecoveredGroup> groups,
      Optional<TornTail> torn,
      Optional<WalDamage> damage) {}

  WalRecovery(WalHome home, WalConfig config) {
    this.config = config;
    this.home = home;
    this.files = new SegmentFiles(home.disk(), home.directory());
    this.reading = new LogReading(home, files);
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

  /** Makes a log if there is none; one is never without a batch. */
  void create() throws DiskException {
    files.prepare();
    if (files.ids().isEmpty()) {
      Segment first = files.createUninitialized(1, 0);
      first.claim(config.aheadBytes(), config.aheadBytes(), config.segmentBytes());
      LogWatermarks watermarks = new LogWatermarks(0, 1, 1, 0, 0);
      first.write(
          BatchHeader.empty(
              BatchHeader.ALIGN, 1, new BatchHeader.Place(home.store(), 1, 0, watermarks)));
      first.sync();
      files.bear(first);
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
      Replay replay = reading.replay(segments);
      if (replay.isRot()) {
        throw reading.rot(replay, reading.suspects(segments, replay.watermarks()).found());
      }
      reading.refuseHoles(segments, replay.index());
      Optional<WalDamage> lost = reading.lost(replay.index());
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
    Replay replay = reading.replay(segments);
    delete(opened.subList(0, opened.size() - segments.size()));
    Optional<WalDamage> rot = Optional.empty();
    // SAFETY rot-is-never-cut: what was promised is not dropped
    if (replay.isRot()) {
      rot = Optional.of(heal(segments, replay));
      replay = reading.replay(segments);
      if (replay.isRot()) {
        throw new DiskException.Broken("the log does not read back as it was written");
      }
    }
    reading.refuseHoles(segments, replay.index());
    Optional<TornTail> torn = dropTorn(segments, replay);
    sync(segments, replay.unsynced());
    LogTail tail =
        new LogTail(
            config, home.store(), files, segments, replay.lastBatch(), replay.watermarksOfTaken());
    List<RecoveredGroup> groups = reader.readAll(replay.index());
    Optional<WalDamage> lost = reading.lost(replay.index());
    return new Found(tail, replay.index(), groups, torn, rot.or(() -> lost));
  }

  /** Makes the log whole again, and {@code segments} what it consists of then. */
  private WalDamage heal(List<Segment> segments, Replay replay) throws DiskException, WalDamage {
    SuspectGroups suspects = reading.suspects(segments, replay.watermarks());
    WalDamage rot = reading.rot(replay, suspects.found());
    Gaps gaps = reading.gaps(segments, replay.watermarks());
    List<Gaps.Patch> patches = gaps.found();
    sync(segments, gaps.unsynced());
    // None of them may be called unneeded before the log is read again.
    segments.forEach(Segment::pin);
    LogTail tail =
        new LogTail(config, home.store(), files, segments, gaps.lastBatch(), replay.watermarks());
    Healing healing = new Healing(config, home.store(), tail);
    healing.mark(suspects);
    for (Gaps.Patch patch : patches) {
      healing.fill(patch);
    }
    segments.clear();
    segments.addAll(tail.segments());
    return rot;
  }

  /** Makes durable what was read: nothing is promised before that. */
  private void sync(List<Segment> segments, List<Replay.Taken> unsynced) throws DiskException {
    for (Replay.Taken taken : unsynced) {
      // The sync that should have made it durable may have failed in an earlier process: the kernel
      // then calls its pages clean, and no sync would ever write them again.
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
   * Removes every trace of what follows the last batch taken. Were it left, a batch dropped now
   * could line up behind a shorter one written later and come back to life.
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
