package io.flotilla.copies.backup;

import io.flotilla.copies.archive.Replay;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.util.Optional;

/** The changes that lead from a backup to a moment. The replay has checked their files. */
record ArchivedChanges(Replay replay) implements Restore.Sequel {
  @Override
  public void write(JsonLine.Sink sink) throws IOException {
    replay.write(sink);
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
