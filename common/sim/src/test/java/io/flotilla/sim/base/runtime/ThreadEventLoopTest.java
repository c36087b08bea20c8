package io.flotilla.sim.base.runtime;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.sim.contract.RealLoopContract;

/** The loop that has a thread to itself. */
final class ThreadEventLoopTest extends RealLoopContract {
  private final ThreadEventLoop loop = new ThreadEventLoop("loop", fatal::add);
  private final ThreadEventLoop otherLoop = new ThreadEventLoop("other-loop", fatal::add);

  @Override
  protected EventLoop loop() {
    return loop;
  }

  @Override
  protected EventLoop otherLoop() {
    return otherLoop;
  }

  @Override
  protected void close(EventLoop ended) {
    ((ThreadEventLoop) ended).close();
  }
}
