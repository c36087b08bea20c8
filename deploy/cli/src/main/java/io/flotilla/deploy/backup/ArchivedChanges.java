package io.flotilla.deploy.backup;

import io.flotilla.deploy.archive.Replay;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.util.Optional;

/** The changes that lead from a backup to a moment. The replay has checked their files. */
record ArchivedChanges(Replay replay) implements Restore.Sequel {
  @Override
  public void write(Restore.RowSink sink) throws IOException {
    replay.write(sink::write);
  }

  @Override
  public String name() {
    return replay.reached().equals(replay.base()) ? "" : replay.reached().time().toString();
  }

  @Override
  public long highestVersion() {
    return replay.highestVersion();
  }

  @Override
  public long highestEpoch() {
    return replay.highestEpoch();
  }

  @Override
  public Optional<UserList> users() {
    return replay.users();
  }
}
