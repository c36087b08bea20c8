package io.flotilla.raft.host;

import io.flotilla.base.runtime.DiskException;
import java.util.function.Consumer;

/**
 * Detects that the data directory of a running node was removed. Open files still accept writes and
 * syncs, so the node would acknowledge data that no restart can find. Owned by the loop; polls on
 * the file loop.
 */
final class DirectoryWatch {
  private static final long EVERY_NANOS = 2_000_000_000L;

  private final Seams seams;
  private final String file;
  private final Consumer<DiskException> onGone;
  private boolean isStopped;

  /**
   * Creates a watch without starting it.
   *
   * @param file exists in the directory while the node runs
   * @param onGone called once if the file disappears
   */
  DirectoryWatch(Seams seams, String file, Consumer<DiskException> onGone) {
    this.seams = seams;
    this.file = file;
    this.onGone = onGone;
  }

  void start() {
    if (!isStopped) {
      seams.loop().schedule(EVERY_NANOS, () -> seams.fileLoop().execute(this::poll));
    }
  }

  void stop() {
    isStopped = true;
  }

  private void poll() {
    boolean isThere;
    try {
      isThere = seams.disk().exists(file);
    } catch (DiskException unknown) {
      isThere = true; // The next real disk access reports the fault.
    }
    seams.loop().execute(isThere ? this::start : this::gone);
  }

  private void gone() {
    if (!isStopped) {
      isStopped = true;
      onGone.accept(new DiskException.Broken("the data directory was removed while in use"));
    }
  }
}
