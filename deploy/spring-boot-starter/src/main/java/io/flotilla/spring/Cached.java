package io.flotilla.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a costly answer for a while, so that all meters of one scrape share it. Thread-safe. */
final class Cached<T> implements Supplier<T> {
  private final Supplier<T> source;
  private final Duration life;
  private Optional<T> answer = Optional.empty();
  private long answeredNanos;

  Cached(Supplier<T> source, Duration life) {
    this.source = source;
    this.life = life;
  }

  @Override
  public synchronized T get() {
    if (answer.isEmpty() || System.nanoTime() - answeredNanos > life.toNanos()) {
      answer = Optional.of(source.get());
      answeredNanos = System.nanoTime();
    }
    return answer.orElseThrow();
  }
}
