package io.flotilla.shardkv.redis.sweep;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.handoff.Futures;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.ScanPage;
import io.flotilla.shardkv.group.ShardReads;
import io.flotilla.shardkv.redis.pages.LooseList;
import io.flotilla.shardkv.rules.Reservation;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.store.PageQuery;
import io.flotilla.shardkv.store.PageRow;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One look at each id that has pages in a shard. It reads the local replica without a round, so a
 * tidy shard wakes no other node. Whatever fails is left to the next pass. Owned by the loop.
 */
final class ShardSweep {
  private static final long LOOK_PAUSE_NANOS = 2_000_000;
  private static final long REMOVAL_PAUSE_NANOS = 20_000_000;
  private static final int DELETES_MAX = 500;
  private static final int KEY_BYTES_MAX = 128 << 10;
  private static final int NOTES_MAX = 1_024;

  /** What one sweep of a shard leaves for the next. */
  static final class Findings {
    /** The shard's counter at the start of a sweep that has found nothing to do. */
    private long tidyAt = -1;

    /** The notes whose writers may still have been at work. */
    private Set<PageKey> notes = new LinkedHashSet<>();
  }

  private final Scope scope;
  private final Seams seams;
  private final Supplier<FlotillaClient> client;
  private final OpenGroup group;
  private final int shard;
  private final Findings findings;
  private final Set<PageKey> notes = new LinkedHashSet<>();
  private Runnable done = () -> {};
  private long counter;
  private boolean isTidy = true;

  ShardSweep(
      Scope scope,
      Seams seams,
      Supplier<FlotillaClient> client,
      OpenGroup group,
      int shard,
      Findings findings) {
    this.scope = scope;
    this.seams = seams;
    this.client = client;
    this.group = group;
    this.shard = shard;
    this.findings = findings;
  }

  void start(Runnable then) {
    done = then;
    counter = maySweep() ? group.machine().shard(shard).tally().counter() : -1;
    if (counter < 0 || counter == findings.tidyAt) {
      scope.execute(then);
    } else {
      look(PageKey.MARK);
    }
  }

  /** A standby and a shard that is being restored get pages before their heads. */
  private boolean maySweep() {
    KvMachine machine = group.machine();
    try {
      return machine.isOpen()
          && group.isLedHere()
          && machine.shard(shard).phase().serves()
          && machine.reservation(shard).use() == Reservation.Use.FREE;
    } catch (StoreDamage damage) {
      return false;
    }
  }

  private void look(ByteString from) {
    read(
        new PageQuery(new KeyRange(from, PageKey.END), 1, KEY_BYTES_MAX, 0),
        rows -> {
          if (rows.isEmpty()) {
            end();
          } else {
            ByteString key = rows.get(0).key();
            PageKey.parse(key).ifPresentOrElse(this::judge, () -> lookLater(after(key)));
          }
        });
  }

  /** Judges an id by its first row. */
  private void judge(PageKey first) {
    if (first.isClaim()) {
      isTidy = false;
      lookLater(first.end());
      return;
    }
    KeyRange head = new KeyRange(first.head(), after(first.head()));
    read(
        new PageQuery(head, 1, KeyLimits.VALUE_BYTES_MAX, KeyLimits.VALUE_BYTES_MAX),
        rows -> {
          if (rows.stream()
              .map(PageRow::row)
              .noneMatch(
                  row ->
                      row.lifetime().isCollection()
                          && CollectionRows.idOf(row.value()) == first.id())) {
            remove(first);
          } else if (LooseList.isPage(first.number())) {
            lookLater(first.end());
          } else {
            clear(first);
          }
        });
  }

  private void clear(PageKey note) {
    isTidy = false;
    Runnable next = () -> lookLater(after(note.bytes()));
    if (findings.notes.contains(note)) {
      Futures.continueOn(
          scope, Notes.clear(client.get(), note), any -> next.run(), failure -> next.run());
      return;
    }
    if (notes.size() < NOTES_MAX) {
      notes.add(note);
    }
    next.run();
  }

  private void remove(PageKey first) {
    isTidy = false;
    read(
        new PageQuery(
            new KeyRange(after(first.bytes()), first.end()), DELETES_MAX - 1, KEY_BYTES_MAX, 0),
        rows -> {
          // A longer head can begin with the prefix of these pages.
          List<PageKey> pages =
              Stream.concat(
                      Stream.of(first),
                      rows.stream().flatMap(row -> PageKey.parse(row.key()).stream()))
                  .filter(page -> page.claim().equals(first.claim()))
                  .toList();
          Futures.continueOn(
              scope,
              new DeadPages(client.get(), pages).remove(seams.random().nextLong() | 1),
              areGone -> {
                seams.meter().count("flotilla_redis_swept_pages_total", areGone ? pages.size() : 0);
                scope.schedule(
                    REMOVAL_PAUSE_NANOS,
                    () -> look(areGone ? after(pages.get(pages.size() - 1).bytes()) : first.end()));
              },
              failure -> giveUp());
        });
  }

  private void lookLater(ByteString from) {
    scope.schedule(LOOK_PAUSE_NANOS, () -> look(from));
  }

  private void read(PageQuery query, Consumer<List<PageRow>> then) {
    ShardReads.PageListener listener =
        new ShardReads.PageListener() {
          @Override
          public void found(ScanPage page) {
            scope.schedule(
                0,
                page.covered().isEmpty()
                    ? ShardSweep.this::giveUp
                    : () -> then.accept(page.rows()));
          }

          @Override
          public void lost() {
            giveUp();
          }
        };
    if (!maySweep() || !group.machine().reads().page(List.of(shard), query, listener)) {
      giveUp();
    }
  }

  private void giveUp() {
    isTidy = false;
    end();
  }

  private void end() {
    findings.tidyAt = isTidy ? counter : -1;
    findings.notes = notes;
    scope.schedule(LOOK_PAUSE_NANOS, done);
  }

  /** The lowest key above this one. */
  private static ByteString after(ByteString key) {
    return key.concat(ByteString.copyFrom(new byte[1]));
  }
}
