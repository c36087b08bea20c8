package io.flotilla.deploy.residents;

import static io.flotilla.deploy.residents.Fate.ABSENT;
import static io.flotilla.deploy.residents.Fate.AT_RISK;
import static io.flotilla.deploy.residents.Fate.KEPT;
import static io.flotilla.deploy.residents.Fate.LOST;
import static io.flotilla.deploy.residents.Fate.NEWER_UNREADY;
import static io.flotilla.deploy.residents.Fate.OUTLIVING;
import static io.flotilla.deploy.residents.Fate.OVERWRITTEN;
import static io.flotilla.deploy.residents.Fate.REFILLED;
import static io.flotilla.deploy.residents.Fate.REPEATED;
import static io.flotilla.deploy.residents.Fate.SAVED;
import static io.flotilla.deploy.residents.Fate.TOO_OLD;
import static io.flotilla.deploy.residents.Fate.UNREADY;

import java.util.List;
import java.util.stream.Stream;

/** What each kind of event must do to each resident. The guarantees show the rows with a title. */
enum Effect {
  NONE("", KEPT, KEPT, KEPT, KEPT, KEPT, KEPT, KEPT),
  REPLACE_ALL("`--replace-all`", SAVED, NEWER_UNREADY, KEPT, AT_RISK, KEPT, KEPT, KEPT),
  FROM_STANDBY(
      "The same from its standby's backup", SAVED, NEWER_UNREADY, KEPT, LOST, KEPT, TOO_OLD, KEPT),
  PREFIX("`--prefix P --replace`", SAVED, NEWER_UNREADY, KEPT, KEPT, KEPT, KEPT, KEPT),
  OVERWRITE("`--overwrite`; an import", OVERWRITTEN, UNREADY, KEPT, KEPT, OUTLIVING, KEPT, KEPT),
  ONLY_MISSING("`--only-missing`", REFILLED, UNREADY, KEPT, KEPT, KEPT, KEPT, KEPT),
  UNDELETE("The same after a delete of all keys", SAVED, SAVED, KEPT, KEPT, KEPT, KEPT, KEPT),
  WHOLE_ELSEWHERE(
      "Restore into a new cluster; `--replace-all` or `--overwrite` in another",
      SAVED,
      SAVED,
      KEPT,
      LOST,
      KEPT,
      TOO_OLD,
      SAVED),
  PART_ELSEWHERE(
      "A prefix, `--only-missing` or an import in another cluster",
      SAVED,
      SAVED,
      REPEATED,
      LOST,
      KEPT,
      TOO_OLD,
      ABSENT),
  SWITCHOVER("Switchover", KEPT, KEPT, KEPT, LOST, KEPT, TOO_OLD, KEPT),
  FAILOVER("Failover", SAVED, SAVED, KEPT, LOST, KEPT, TOO_OLD, SAVED),
  RECOVERY("Forced recovery", KEPT, KEPT, KEPT, AT_RISK, KEPT, TOO_OLD, KEPT);

  /** The heading of each fate in a row, and the residents that must report it. */
  enum Column {
    KEYS("Keys", Tables.class, Caches.class, RedisCollections.class),
    INDEXES("Indexes", Indexes.class),
    VERSIONS("Versions", Versions.class),
    LOCKS("Locks", Locks.class),
    RECEIPTS("Receipts", Receipts.class),
    CHANGES("Watches, feeds", Watches.class, Feeds.class),
    USERS("Users", Users.class);

    final String heading;
    final List<Class<?>> residents;

    Column(String heading, Class<?>... residents) {
      this.heading = heading;
      this.residents = List.of(residents);
    }
  }

  final String title;
  final List<Fate> fates;

  Effect(String title, Fate... fates) {
    this.title = title;
    this.fates = List.of(fates);
  }

  Fate on(Resident resident) {
    return Stream.of(Column.values())
        .filter(column -> column.residents.contains(resident.getClass()))
        .map(column -> fates.get(column.ordinal()))
        .findFirst()
        .orElseThrow();
  }
}
