package io.flotilla.deploy.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.command.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A command on a thread of this process, whose output a test can wait for. */
public final class RunningCommand implements AutoCloseable {
  private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

  /** Gets a permit with each output, and at the end. */
  private final Semaphore events = new Semaphore(0);

  private final ByteArrayOutputStream said =
      new ByteArrayOutputStream() {
        @Override
        public void flush() {
          events.release();
        }
      };
  private final FutureTask<Integer> task;
  private int awaitedChars;

  public RunningCommand(InputStream in, String... arguments) {
    PrintStream out = new PrintStream(said, true, UTF_8);
    Shell shell = new Shell(in, out, out, Map.of(), false);
    task =
        new FutureTask<>(() -> new CommandTree(shell).run(arguments)) {
          @Override
          protected void done() {
            events.release();
          }
        };
    Thread.ofPlatform().daemon().start(task);
  }

  /** Waits for {@code text} in either stream, behind the text that was awaited before. */
  public void await(String text) throws InterruptedException {
    while (true) {
      boolean hasEnded = task.isDone();
      int at = output().indexOf(text, awaitedChars);
      if (at >= 0) {
        awaitedChars = at + text.length();
        return;
      }
      assertThat(!hasEnded && events.tryAcquire(SILENCE_MAX.toSeconds(), TimeUnit.SECONDS))
          .as("'%s' follows in: %s", text, output())
          .isTrue();
    }
  }

  /** Waits for its end. */
  public int exit() throws InterruptedException, ExecutionException {
    return task.get();
  }

  public String output() {
    return said.toString(UTF_8);
  }

  @Override
  public void close() {
    task.cancel(true);
  }
}
