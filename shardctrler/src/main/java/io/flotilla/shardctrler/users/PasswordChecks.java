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
 * Verifies passwords off the loop, one at a time for each host, with a pause after a wrong one.
 * Owned by the loop.
 *
 * <p>A connection that repeats its password gets the same verdict at once. Any other attempt waits
 * for its turn, even if the password is known to be right: a prompt answer would confirm a guess.
 */
public final class PasswordChecks {
  static final int WAITING_PER_HOST_MAX = 64;
  private static final int HOSTS_MAX = 256;
  private static final int CALLS_PER_ATTEMPT_MAX = 1_024;
  private static final int CALLS_MAX = 16_384;
  private static final int REMEMBERED_MAX = 16_384;

  private final EventLoop loop;
  private final EventLoop hashing;
  private final BiPredicate<ByteString, PasswordHash> matches;
  private final long delayNanos;
  private final TreeMap<String, ArrayDeque<Attempt>> byHost = new TreeMap<>();

  /** The last attempt by connection and user name. */
  private final LinkedHashMap<String, Attempt> last = new LinkedHashMap<>(16, 0.75f, true);

  /** The last right password by user name, so that a new connection needs no slow hash. */
  private final LinkedHashMap<String, Claim> verified = new LinkedHashMap<>();

  private int calls;

  /** The claim that the header with this digest matches a stored hash. */
  private record Claim(String user, ByteString digest, PasswordHash stored) {}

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
    String host = origin.host();
    boolean isIdle = !byHost.containsKey(host);
    ArrayDeque<Attempt> queue = byHost.getOrDefault(host, new ArrayDeque<>());
    Attempt attempt = new Attempt(claim, password);
    if (queue.size() >= WAITING_PER_HOST_MAX
        || (isIdle && byHost.size() >= HOSTS_MAX)
        || !await(attempt, then)) {
      return false;
    }
    remember(last, connection, attempt);
    queue.add(attempt);
    if (isIdle) {
      byHost.put(host, queue);
      next(host, queue);
    }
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

  private void next(String host, ArrayDeque<Attempt> queue) {
    while (!queue.isEmpty() && isVerified(queue.element().claim)) {
      decide(queue.remove(), true);
    }
    if (queue.isEmpty()) {
      byHost.remove(host);
      return;
    }
    Attempt attempt = queue.element();
    hashing.execute(
        () -> {
          boolean isRight = matches.test(attempt.password, attempt.claim.stored());
          loop.execute(
              () -> {
                decide(queue.remove(), isRight);
                loop.schedule(isRight ? 0 : delayNanos, () -> next(host, queue));
              });
        });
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

  private static <T> void remember(Map<String, T> cache, String key, T value) {
    cache.put(key, value);
    if (cache.size() > REMEMBERED_MAX) {
      cache.remove(cache.keySet().iterator().next());
    }
  }
}
