package io.flotilla.deploy.command;

import io.flotilla.base.text.Reasons;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Ends the command when its output cannot be written. A {@code PrintStream} swallows such failures,
 * so truncated output would look complete.
 */
final class StandardOutput extends OutputStream {
  /** The system's message when the reader has closed the pipe, as {@code head} does. */
  private static final String CLOSED = "Broken pipe";

  private final OutputStream out;
  private Optional<CommandFailure> failure = Optional.empty();

  StandardOutput(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int single) {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    flush();
    try {
      out.write(bytes, offset, length);
    } catch (IOException refused) {
      failure = Optional.of(failureOf(refused));
      throw failure.get();
    }
  }

  /** Repeats an earlier failure, which a simulation or a callback may have swallowed. */
  @Override
  public void flush() {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private static CommandFailure failureOf(IOException refused) {
    return CLOSED.equals(refused.getMessage())
        ? CommandFailure.silent(Exit.NO)
        : CommandFailure.of(
            Exit.NO, "cannot write standard output, it is not complete: %s", Reasons.of(refused));
  }
}
