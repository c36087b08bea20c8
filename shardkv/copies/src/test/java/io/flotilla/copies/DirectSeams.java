package io.flotilla.copies;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Seams for code that never has to wait. They keep what it says. One thread. */
public final class DirectSeams implements CopySeams {
  private final StringBuilder text = new StringBuilder();
  private int draws;
  private Instant now = Instant.EPOCH;

  public void setClock(Instant time) {
    now = time;
  }

  public String text() {
    return text.toString();
  }

  @Override
  public <T> T await(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException failure) {
      throw (RuntimeException) failure.getCause();
    }
  }

  @Override
  public <T> Optional<T> awaitAtMost(CompletableFuture<T> call, Duration limit) {
    return Optional.of(await(call));
  }

  @Override
  public void pause(Duration time) {}

  @Override
  public void inParallel(int threads, Runnable work) {
    work.run();
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public int randomInt() {
    return ++draws;
  }

  @Override
  public void say(String format, Object... arguments) {
    warn(String.format(Locale.ROOT, format, arguments));
  }

  @Override
  public void warn(String warning) {
    text.append(warning).append('\n');
  }

  @Override
  public Display progress(String what) {
    return new Display() {
      @Override
      public void at(long done, double fraction) {}

      @Override
      public void end(String verb, long done) {}
    };
  }
}
