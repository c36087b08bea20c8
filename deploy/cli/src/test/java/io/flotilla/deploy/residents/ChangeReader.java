package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.watch.Previous;
import io.flotilla.client.watch.WatchToken;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a copy of its keys by their changes. Each previous value is the one in the copy, and the
 * copy reaches the cluster's state, unless the reader is told {@code TOO_OLD}.
 */
abstract sealed class ChangeReader extends MapResident permits Watches, Feeds {
  /** Written after an event, so that a reader that has fallen silent is noticed. */
  private static final String MARK = "mark";

  final String prefix;
  private SortedMap<String, String> copy = new TreeMap<>();
  private Optional<WatchToken> position = Optional.empty();
  private CompletableFuture<?> starting = CompletableFuture.allOf();
  private int marks;

  ChangeReader(String name) {
    this.prefix = Home.PREFIX + name + "/";
  }

  /** Starts to read the changes after a position. */
  abstract CompletableFuture<?> start(Home home, WatchToken from);

  /** Reads the next changes, and passes each to {@link #apply}. */
  abstract void readNext(Home home);

  /** A new client resumes from the last position. A refusal shows at the next judgement. */
  @Override
  public void open(Home home) {
    if (position.isEmpty()) {
      reload(home);
    } else {
      starting = start(home, position.get());
    }
  }

  @Override
  void put(Home home, String name, String value) {
    home.store().put(prefix + name, value);
  }

  @Override
  void delete(Home home, String name) {
    home.store().delete(prefix + name);
  }

  @Override
  SortedMap<String, String> read(Home home) {
    SortedMap<String, String> values = home.valuesBelow(prefix);
    values.remove(MARK);
    return values;
  }

  @Override
  public Fate judge(Home home) {
    super.judge(home);
    put(home, MARK, "m" + ++marks);
    SortedMap<String, String> goal = home.valuesBelow(prefix);
    long began = home.seams().nanoTime();
    try {
      home.await(starting);
      while (!copy.equals(goal)) {
        assertThat(Duration.ofNanos(home.seams().nanoTime() - began))
            .as("the time for %s to become %s", copy, goal)
            .isLessThan(Site.WAIT);
        readNext(home);
      }
      position = Optional.of(home.await(home.client().cut()).token());
      return Fate.KEPT;
    } catch (FlotillaException failure) {
      if (failure.code() != FlotillaException.Code.TOO_OLD) {
        throw failure;
      }
      reload(home);
      return Fate.TOO_OLD;
    }
  }

  final <T> T awaitNext(Home home, CompletableFuture<T> next) {
    home.seams().awaitAtMost(next, Site.WAIT);
    assertThat(next).as("the next change after %s", copy).isDone();
    return home.await(next);
  }

  final void apply(ByteString key, Optional<ByteString> value, Previous<ByteString> previous) {
    String name = key.substring(prefix.length()).toStringUtf8();
    assertThat(previous.isKept()).as("the previous value of %s is kept", name).isTrue();
    assertThat(previous.value().map(ByteString::toStringUtf8))
        .as("the previous value of %s", name)
        .isEqualTo(Optional.ofNullable(copy.remove(name)));
    value.ifPresent(bytes -> copy.put(name, bytes.toStringUtf8()));
  }

  /** Nobody else writes its keys, so the scan shows them as they were at the cut. */
  private void reload(Home home) {
    position = Optional.of(home.await(home.client().cut()).token());
    copy = home.valuesBelow(prefix);
    starting = start(home, position.orElseThrow());
    home.await(starting);
  }
}
