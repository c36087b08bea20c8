package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.Secrets;
import io.flotilla.v1.PasswordHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Verifies passwords off the loop, one at a time for each host. After a wrong one, that host's
 * other attempts for the same user name pause. Owned by the loop.
 *
 * <p>A connection that repeats its password gets the same verdict at once. So does a host that
 * repeats a wrong one, which is no new guess: a stale client behind a proxy delays nobody. Any
 * other attempt waits for its turn, even if the password is known to be right, because a prompt
 * answer would confirm a guess.
 */
public final class PasswordChecks {
  static final int WAITING_PER_NAME_MAX = 64;
  static final int NAMES_PER_HOST_MAX = 64;
  private static final int HOSTS_MAX = 256;
  private static final int CALLS_PER_ATTEMPT_MAX = 1_024;
  private static final int CALLS_MAX = 16_384;
  private static final int REMEMBERED_MAX = 16_384;

  private final EventLoop loop;
  private final EventLoop hashing;
  private final BiPredicate<ByteString, PasswordHash> matches;
  private final TreeMap<String, Host> byHost = new TreeMap<>();

  /** The last attempt by connection and user name. */
  private final LinkedHashMap<String, Attempt> last = new LinkedHashMap<>(16, 0.75f, true);

  /** The last right password by user name, so that a new connection needs no slow hash. */
  private final LinkedHashMap<String, Claim> verified = new LinkedHashMap<>();

  /** The passwords that each host has had refused. */
  private final LinkedHashMap<Guess, Boolean> wrong = new LinkedHashMap<>(16, 0.75f, true);

  private long delayNanos;
  private int calls;

  /** The claim that the header with this digest matches a stored hash. */
  private record Claim(String user, ByteString digest, PasswordHash stored) {}

  private record Guess(String host, Claim claim) {}

  private static final class Attempt {
    final Claim claim;
    final List<Consumer<Boolean>> callers = new ArrayList<>();
    ByteString password;
    Optional<Boolean> verdict = Optional.empty();

    Attempt(Claim claim, ByteString password) {
      this.claim = claim;
      this.password = password;
    }
  }

  /**
   * @param matches the slow comparison, which runs on {@code hashing}
   */
  public PasswordChecks(
      EventLoop loop,
      EventLoop hashing,
      BiPredicate<ByteString, PasswordHash> matches,
      UsersConfig config) {
    this.loop = loop;
    this.hashing = hashing;
    this.matches = matches;
    this.delayNanos = config.passwordDelayNanos();
  }

  /** Takes the delay of {@code config}. The pauses that have begun keep their length. */
  public void configure(UsersConfig config) {
    delayNanos = config.passwordDelayNanos();
  }

  /** Passes the verdict to {@code then}, or returns false if too many attempts wait. */
  boolean verify(
      Origin origin,
      String user,
      ByteString password,
      PasswordHash stored,
      Consumer<Boolean> then) {
    Claim claim = new Claim(user, Secrets.digest(origin.authorization()), stored);
    String connection = origin.address() + " " + user;
    Attempt earlier = last.get(connection);
    if (earlier != null && earlier.claim.equals(claim)) {
      return await(earlier, then);
    }
    last.remove(connection);
    if (wrong.get(new Guess(origin.host(), claim)) != null) {
      then.accept(false);
      return true;
    }
    Host host = byHost.getOrDefault(origin.host(), new Host(origin.host()));
    Attempt attempt = new Attempt(claim, password);
    if (!host.hasRoomFor(user) || !await(attempt, then)) {
      return false;
    }
    remember(last, connection, attempt);
    host.add(attempt);
    return true;
  }

  private boolean await(Attempt attempt, Consumer<Boolean> then) {
    if (attempt.verdict.isPresent()) {
      then.accept(attempt.verdict.get());
      return true;
    }
    if (calls >= CALLS_MAX || attempt.callers.size() >= CALLS_PER_ATTEMPT_MAX) {
      return false;
    }
    calls++;
    attempt.callers.add(then);
    return true;
  }

  /** The attempts of one address. A name has a queue while it is hashed, waits or pauses. */
  private final class Host {
    private final String address;
    private final TreeMap<String, ArrayDeque<Attempt>> byName = new TreeMap<>();

    /** The first of these is being hashed. */
    private final ArrayDeque<ArrayDeque<Attempt>> turns = new ArrayDeque<>();

    Host(String address) {
      this.address = address;
    }

    boolean hasRoomFor(String name) {
      ArrayDeque<Attempt> queue = byName.get(name);
      if (queue != null) {
        return queue.size() < WAITING_PER_NAME_MAX;
      }
      return byName.isEmpty() ? byHost.size() < HOSTS_MAX : byName.size() < NAMES_PER_HOST_MAX;
    }

    void add(Attempt attempt) {
      String name = attempt.claim.user();
      boolean isIdle = !byName.containsKey(name);
      ArrayDeque<Attempt> queue = byName.computeIfAbsent(name, _ -> new ArrayDeque<>());
      queue.add(attempt);
      if (isIdle) {
        byHost.put(address, this);
        next(name, queue);
      }
    }

    private void next(String name, ArrayDeque<Attempt> queue) {
      while (!queue.isEmpty() && isKnown(queue.element().claim)) {
        Attempt attempt = queue.remove();
        decide(attempt, isVerified(attempt.claim));
      }
      if (queue.isEmpty()) {
        byName.remove(name);
        if (byName.isEmpty()) {
          byHost.remove(address);
        }
        return;
      }
      turns.add(queue);
      if (turns.size() == 1) {
        hash(queue.element());
      }
    }

    private boolean isKnown(Claim claim) {
      return isVerified(claim) || wrong.containsKey(new Guess(address, claim));
    }

    private void hash(Attempt attempt) {
      hashing.execute(() -> {
        boolean isRight = matches.test(attempt.password, attempt.claim.stored());
        loop.execute(() -> hashed(isRight));
      });
    }

    private void hashed(boolean isRight) {
      ArrayDeque<Attempt> queue = turns.remove();
      if (!turns.isEmpty()) {
        hash(turns.element().element());
      }
      Attempt attempt = queue.remove();
      if (!isRight) {
        remember(wrong, new Guess(address, attempt.claim), true);
      }
      decide(attempt, isRight);
      loop.schedule(isRight ? 0 : delayNanos, () -> next(attempt.claim.user(), queue));
    }
  }

  private boolean isVerified(Claim claim) {
    return claim.equals(verified.get(claim.user()));
  }

  private void decide(Attempt attempt, boolean isRight) {
    attempt.verdict = Optional.of(isRight);
    attempt.password = ByteString.EMPTY;
    if (isRight) {
      remember(verified, attempt.claim.user(), attempt.claim);
    }
    calls -= attempt.callers.size();
    attempt.callers.forEach(caller -> caller.accept(isRight));
    attempt.callers.clear();
  }

  private static <K, V> void remember(Map<K, V> cache, K key, V value) {
    cache.put(key, value);
    if (cache.size() > REMEMBERED_MAX) {
      cache.remove(cache.keySet().iterator().next());
    }
  }
}
