package io.flotilla.raft.directory;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Scope;
import java.util.function.Consumer;

/**
 * Detects that the data directory of a running node was removed. Open files still accept writes and
 * syncs, so the node would acknowledge data that no restart can find. It also renews the lock.
 * Owned by the loop; polls on the file loop.
 */
public final class DirectoryWatch {
  private static final long EVERY_NANOS = 2_000_000_000L;

  private final Scope loop;
  private final EventLoop fileLoop;
  private final Disk disk;
  private final String file;
  private final Disk.Lock lock;
  private final Consumer<DiskException> onGone;

  /**
   * Creates a watch without starting it.
   *
   * @param file exists in the directory while the node runs
   * @param onGone called once if the file disappears
   */
  public DirectoryWatch(
      Scope loop,
      EventLoop fileLoop,
      Disk disk,
      String file,
      Disk.Lock lock,
      Consumer<DiskException> onGone) {
    this.loop = loop;
    this.fileLoop = fileLoop;
    this.disk = disk;
    this.file = file;
    this.lock = lock;
    this.onGone = onGone;
  }

  /** Watches until the scope is closed. */
  public void start() {
    loop.schedule(EVERY_NANOS, () -> fileLoop.execute(this::poll));
  }

  private void poll() {
    lock.renew();
    boolean isThere;
    try {
      isThere = disk.exists(file);
    } catch (DiskException unknown) {
      isThere = true; // The next real disk access reports the fault.
    }
    loop.execute(isThere ? this::start : this::gone);
  }

  private void gone() {
    if (!loop.isClosed()) {
      onGone.accept(new DiskException.Broken("the data directory was removed while in use"));
    }
  }
}
