package io.flotilla.copies;

import com.google.errorprone.annotations.FormatMethod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a backup, an archiver or a restore needs of the process that runs it. Any thread. */
public interface CopySeams {
  /** Shows how far a long task has come. Any thread. */
  interface Display {
    /** Shows nothing. */
    Display UNSEEN =
        new Display() {
          @Override
          public void at(long done, double fraction) {}

          @Override
          public void end(String verb, long done) {}
        };

    /** So many things are done, which is this fraction of all. */
    void at(long done, double fraction);

    /** The task has ended. The verb says what it did with the things. */
    void end(String verb, long done);
  }

  /** Blocks until a call of the client ends, and returns its result or throws its failure. */
  <T> T await(CompletableFuture<T> call);

  /** The result of a call, unless it fails or takes longer than {@code limit}. */
  <T> Optional<T> awaitAtMost(CompletableFuture<T> call, Duration limit);

  /** Blocks for a while. */
  void pause(Duration time);

  /** Runs {@code work} on so many threads at once, and blocks until all of them have ended. */
  void inParallel(int threads, Runnable work);

  /** The monotonic clock. */
  long nanoTime();

  /** The wall clock. */
  Instant now();

  /** A number that another process is unlikely to draw. */
  int randomInt();

  /** Tells the user what is happening. */
  @FormatMethod
  void say(String format, Object... arguments);

  /** Reports a problem that does not end the work. */
  void warn(String warning);

  /** Begins to show the progress of {@code what}, a plural noun. */
  Display progress(String what);
}
