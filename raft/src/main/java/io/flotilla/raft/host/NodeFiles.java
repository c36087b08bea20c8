package io.flotilla.raft.host;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.wal.Wal;
import java.util.Optional;
import java.util.function.Consumer;

/** The files without which a running node could not start again: its identity and its log. */
record NodeFiles(Seams seams, Identity identity, Wal wal) {
  /** Reads them on the log loop, and gives {@code then} the first fault on the main loop. */
  void check(Consumer<Optional<String>> then) {
    seams
        .logLoop()
        .execute(() -> {
          Optional<String> fault = identityFault().or(wal::fileFault);
          seams.loop().execute(() -> then.accept(fault));
        });
  }

  private Optional<String> identityFault() {
    try {
      Optional<Identity> found = new IdentityFile(seams.disk()).read();
      if (found.isEmpty()) {
        return Optional.of("its file " + IdentityFile.NAME + " is missing");
      }
      return found.get().store() == identity.store()
          ? Optional.empty()
          : Optional.of("its file " + IdentityFile.NAME + " is that of another data directory");
    } catch (DiskException | StartFailure failure) {
      return Optional.of(String.valueOf(failure.getMessage()));
    }
  }
}
