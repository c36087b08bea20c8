package io.flotilla.bench.simulation.mix;

import io.flotilla.bench.simulation.mix.copies.Archives;
import io.flotilla.bench.simulation.mix.copies.Backups;
import io.flotilla.bench.simulation.mix.copies.Promotions;
import io.flotilla.bench.simulation.mix.copies.Standbys;
import io.flotilla.bench.simulation.mix.features.Compactions;
import io.flotilla.bench.simulation.mix.features.Counts;
import io.flotilla.bench.simulation.mix.features.CutTakers;
import io.flotilla.bench.simulation.mix.features.Flood;
import io.flotilla.bench.simulation.mix.features.Frames;
import io.flotilla.bench.simulation.mix.features.Increments;
import io.flotilla.bench.simulation.mix.features.InterruptedSnapshots;
import io.flotilla.bench.simulation.mix.features.KeySurveys;
import io.flotilla.bench.simulation.mix.features.LargeDeletes;
import io.flotilla.bench.simulation.mix.features.LargeValues;
import io.flotilla.bench.simulation.mix.features.Leases;
import io.flotilla.bench.simulation.mix.features.ListTransactions;
import io.flotilla.bench.simulation.mix.features.OldLevel;
import io.flotilla.bench.simulation.mix.features.Placement;
import io.flotilla.bench.simulation.mix.features.Quota;
import io.flotilla.bench.simulation.mix.features.Ranges;
import io.flotilla.bench.simulation.mix.features.RedisClients;
import io.flotilla.bench.simulation.mix.features.ShortSessions;
import io.flotilla.bench.simulation.mix.features.TightLimits;
import io.flotilla.bench.simulation.mix.features.TransactIds;
import io.flotilla.bench.simulation.mix.features.Transactions;
import io.flotilla.bench.simulation.mix.features.Ttls;
import io.flotilla.bench.simulation.mix.features.TypedRows;
import io.flotilla.bench.simulation.mix.features.WrongClock;
import io.flotilla.bench.simulation.mix.features.Zones;
import io.flotilla.bench.simulation.mix.library.Application;
import io.flotilla.bench.simulation.mix.library.Functions;
import io.flotilla.bench.simulation.mix.library.LockHolders;
import io.flotilla.bench.simulation.mix.library.MovedLocks;
import io.flotilla.bench.simulation.mix.library.StarvedHolder;
import io.flotilla.bench.simulation.mix.library.WideCalls;
import io.flotilla.bench.simulation.mix.users.Users;
import io.flotilla.bench.simulation.mix.watch.Feeds;
import io.flotilla.bench.simulation.mix.watch.Watches;
import io.flotilla.sim.Simulation;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The features that a seed can add to its gets, puts, faults and moves. Each seed draws only some,
 * as it does with faults.
 */
public enum Feature {
  TRANSACTIONS(60),
  LIST_TRANSACTIONS(10),
  TTLS(60),
  LEASES(50),
  INCREMENTS(50),
  WATCHES(40),
  FEED(30),
  USERS(25),
  BACKUPS(25),
  PLACEMENT(20),
  WRONG_CLOCK(30),
  SESSION_EXPIRY(25),
  OLD_LEVEL(15),
  TIGHT_LIMITS(30),
  QUOTA(25),
  COMPACTIONS(15),
  SURVEYS(25),
  RANGES(35),
  LARGE_DELETES(12),
  FLOOD(12),
  COORDINATION(20),
  STANDBY(28),
  TRANSACT_IDS(15),
  INTERRUPTED_COPIES(20),
  CUTS(35),
  FUNCTIONS(25),
  APPLICATION(20),
  WIDE_CALLS(10),
  COUNTS(20),
  MOVED_LOCKS(14),
  STARVED_HOLDER(12),
  REDIS(25),
  LARGE_VALUES(20),
  FRAMES(60),
  ARCHIVE(20),
  PROMOTION(15),
  ZONES(17),
  TYPED_ROWS(20);

  private final int percent;

  /**
   * @param percent the share of the seeds that draw it
   */
  Feature(int percent) {
    this.percent = percent;
  }

  /** Each feature has its own random generator, so leaving one out changes no other's draws. */
  public static Map<Feature, Activity> drawn(
      Simulation simulation, Mix mix, Exclusions exclusions) {
    Map<Feature, Activity> drawn = new EnumMap<>(Feature.class);
    for (Feature feature : values()) {
      RandomGenerator random = simulation.random("feature " + feature.label());
      boolean isDrawn = random.nextInt(100) < feature.percent || mix.requires(feature);
      if (isDrawn && exclusions.has(feature)) {
        drawn.put(feature, feature.activity(random));
      }
    }
    return drawn;
  }

  private Activity activity(RandomGenerator random) {
    return switch (this) {
      case TRANSACTIONS -> new Transactions(random);
      case LIST_TRANSACTIONS -> new ListTransactions();
      case TTLS -> new Ttls(random);
      case LEASES -> new Leases(random);
      case INCREMENTS -> new Increments(random);
      case WATCHES -> new Watches(random);
      case FEED -> new Feeds(random);
      case USERS -> new Users(random);
      case BACKUPS -> new Backups(random);
      case ARCHIVE -> new Archives(random);
      case PLACEMENT -> new Placement(random);
      case WRONG_CLOCK -> new WrongClock(random);
      case SESSION_EXPIRY -> new ShortSessions(random);
      case OLD_LEVEL -> new OldLevel(random);
      case TYPED_ROWS -> new TypedRows(random);
      case FRAMES -> new Frames(random);
      case REDIS -> new RedisClients(random);
      case CUTS -> new CutTakers(random);
      case FUNCTIONS -> new Functions(random);
      case APPLICATION -> new Application(random);
      case WIDE_CALLS -> new WideCalls(random);
      case COUNTS -> new Counts(random);
      case MOVED_LOCKS -> new MovedLocks(random);
      case STARVED_HOLDER -> new StarvedHolder(random);
      case RANGES -> new Ranges(random);
      case LARGE_DELETES -> new LargeDeletes(random);
      case FLOOD -> new Flood(random);
      case LARGE_VALUES -> new LargeValues();
      case QUOTA -> new Quota(random);
      case COMPACTIONS -> new Compactions(random);
      case SURVEYS -> new KeySurveys(random);
      case COORDINATION -> new LockHolders(random);
      case STANDBY -> new Standbys(random);
      case PROMOTION -> new Promotions(random);
      case TRANSACT_IDS -> new TransactIds(random);
      case INTERRUPTED_COPIES -> new InterruptedSnapshots(random);
      case ZONES -> new Zones(random);
      case TIGHT_LIMITS -> new TightLimits(random);
    };
  }

  /** The name under which reports count the seeds that have it. */
  public String seedsLabel() {
    return "seeds with " + label();
  }

  /** The name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
