package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.lua.runtime.Limits;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.script.Program;
import io.flotilla.shardkv.redis.script.Programs;
import io.flotilla.shardkv.redis.script.ScriptLanes.Lane;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * What the scripts of one {@code Draft} may use, and what they have asked for beyond that. Rights
 * are known only on the loop, so {@code ScriptRuns} checks them after the run. One thread at a
 * time.
 */
public final class ScriptAttempt {
  /** The steps after which no further job joins a commit. */
  private static final long SHARED_STEPS_MAX = 100_000;

  /** The same for undeclared keys. */
  private static final int SHARED_USES_MAX = 256;

  /** A run on stand-ins ends after so many keys in a row that it has or wants already. */
  private static final int REPEATS_MAX = 4_096;

  private static final int MISSING_MAX = 8;

  /** A use of a key that the script has not declared, or of a channel with that key's rights. */
  public record Use(ByteString key, Access.Role role, boolean isChannel) {
    public Use(ByteString key, Access.Role role) {
      this(key, role, /* isChannel= */ false);
    }
  }

  /**
   * What all attempts of a commit share.
   *
   * @param seed the same for each run, or a script that picks a random key would never find it read
   * @param isShared whether the commit has several jobs
   * @param sharedPrefixes where each of several jobs may use undeclared keys
   * @param refusals the uses of earlier runs that the caller's rights do not allow
   * @param listings the replies to KEYS and SCAN that earlier runs have asked for
   */
  public record Scope(
      Programs programs,
      long seed,
      boolean isShared,
      List<ByteString> sharedPrefixes,
      Map<Use, Reply> refusals,
      Function<Request, Optional<Reply>> listings) {}

  private final Scope scope;
  private final Lane lane;
  private final SplittableRandom seeds;
  private final Set<Use> uses = new LinkedHashSet<>();
  private final Set<Use> guesses = new LinkedHashSet<>();
  private final int guessesMax;
  private final Set<String> missing = new LinkedHashSet<>();
  private Optional<Request> lackingListing = Optional.empty();
  private int repeats;
  private int ticks;
  private long steps;
  private long stepsBeforeJob;
  private boolean mustBeAlone;
  private boolean isExceeded;

  public ScriptAttempt(Scope scope, Lane lane, int guessesMax) {
    this.scope = scope;
    this.lane = lane;
    this.seeds = new SplittableRandom(scope.seed);
    this.guessesMax = guessesMax;
  }

  /** Empty if the script must be compiled, which is too much work for the main loop. */
  public Optional<Program> program(ByteString source) {
    return lane == Lane.INLINE
        ? scope.programs.find(source)
        : Optional.of(scope.programs.of(source));
  }

  boolean isSlow() {
    return lane == Lane.SLOW;
  }

  public int nextSeed() {
    return seeds.nextInt();
  }

  public void beginJob() {
    stepsBeforeJob = steps;
  }

  /**
   * The scripts of one EXEC share their steps. In the slow lane, they may hold as much as pages.
   */
  public Limits left(Rows rows) {
    long bytes = isSlow() ? Math.max(lane.bytes, rows.known().workLimit.pageBytes()) : lane.bytes;
    return new Limits(Math.max(0, lane.steps - (steps - stepsBeforeJob)), bytes);
  }

  /** Explains in a refusal why a script had fewer steps than usual; empty if it had all. */
  public String noteOnSharedSteps() {
    return steps == stepsBeforeJob
        ? ""
        : " (the scripts of one EXEC share " + lane.steps + " steps)";
  }

  public void spend(long more) {
    steps += more;
  }

  boolean hasWorkedEnough() {
    return steps > SHARED_STEPS_MAX || uses.size() > SHARED_USES_MAX;
  }

  /** Notes the use of an undeclared key, or ends the script. */
  public void use(Use use) {
    if (scope.sharedPrefixes.stream().noneMatch(use.key()::startsWith)) {
      requireAlone();
    }
    Reply refusal = scope.refusals.get(use);
    if (refusal != null) {
      throw CommandError.endingScript(refusal);
    }
    uses.add(use);
  }

  public Set<Use> uses() {
    return uses;
  }

  /** Notes a key that a run on stand-ins has reached, or ends a run that has shown enough. */
  public void guess(Use use, boolean isStored) {
    if (guesses.size() >= guessesMax || repeats >= REPEATS_MAX) {
      throw needs("rows that were not read");
    }
    repeats = isStored || !guesses.add(use) ? repeats + 1 : 0;
  }

  public Set<Use> guesses() {
    return guesses;
  }

  /** The reply to KEYS or SCAN. If that is yet to be made, the script ends. */
  public Reply listing(Request request) {
    requireAlone();
    Optional<Reply> known = scope.listings.apply(request);
    if (known.isEmpty() && lackingListing.isEmpty()) {
      lackingListing = Optional.of(request);
    }
    return known.orElseThrow(() -> needs("keys that were not listed"));
  }

  /** With one, the run means nothing. */
  public Optional<Request> lackingListing() {
    return lackingListing;
  }

  /** Notes the name of a command that a script has called in vain. */
  public void miss(String command) {
    if (missing.size() < MISSING_MAX) {
      missing.add(command);
    }
  }

  public Set<String> missing() {
    return missing;
  }

  /** Counts the scripts that ask for the time, so that each gets a later microsecond. */
  public int nextTick() {
    return ticks++;
  }

  /** The time after which the clocks have passed all microseconds that the scripts have seen. */
  public long tickedNanos() {
    return (ticks + 999) / 1_000 * 1_000_000L;
  }

  /** Ends the script if its job shares the commit. */
  public void requireAlone() {
    if (scope.isShared) {
      mustBeAlone = true;
      throw needs("a commit of its own");
    }
  }

  public boolean mustBeAlone() {
    return mustBeAlone;
  }

  /** Ends a run that will be repeated, so no client gets this error. */
  public static CommandError needs(String what) {
    return CommandError.endingScript(Reply.error("the script needs " + what));
  }

  public void exceed() {
    isExceeded = true;
  }

  public boolean isExceeded() {
    return isExceeded;
  }
}
