package io.flotilla.shardkv.store.integrity;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.snapshot.LostMark;
import io.flotilla.shardkv.store.checkpoint.ManifestFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileCheck;
import io.flotilla.shardkv.store.table.FileEntry;

/**
 * Sets a checkpoint aside until its replacement is complete, because it may turn out to be the last
 * copy. Only its manifest gets another name, and {@code OrphanFiles} keeps its files. Blocks; on
 * the file loop, with no store open.
 */
public final class CondemnedCheckpoint {
  private final Disk disk;
  private final String directory;
  private final ManifestFile inForce;

  /** That of the store in {@code directory}. */
  public CondemnedCheckpoint(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
    this.inForce = ManifestFile.inForce(disk, directory);
  }

  /**
   * Condemns a damaged checkpoint. The store then opens empty, and its {@code KvStore.lost} returns
   * {@code promised}: the replica must catch up to there before it votes again.
   */
  public void damaged(LogPosition promised) throws DiskException {
    setAside(ManifestFile.damaged(disk, directory), promised);
  }

  /** The same for a checkpoint with wrong rows, which is never taken back or salvaged. */
  public void outvoted(LogPosition promised) throws DiskException {
    setAside(ManifestFile.outvoted(disk, directory), promised);
  }

  /**
   * Puts a checkpoint that was condemned as damaged back in force, if nothing has replaced it and
   * all its files verify now. A disk's errors may pass, and an operator may put a file back.
   *
   * @return whether it did
   */
  public boolean takeBack() throws DiskException {
    ManifestFile damaged = ManifestFile.damaged(disk, directory);
    if (inForce.exists() || !damaged.exists()) {
      return false;
    }
    try {
      for (FileEntry file : damaged.read().files()) {
        FileCheck.verify(disk, directory, file);
      }
    } catch (StoreDamage still) {
      return false;
    }
    rename(damaged, inForce);
    return true;
  }

  private void setAside(ManifestFile aside, LogPosition promised) throws DiskException {
    new LostMark(disk, directory).write(promised);
    if (inForce.exists()) {
      rename(inForce, aside);
    }
  }

  private void rename(ManifestFile from, ManifestFile to) throws DiskException {
    disk.rename(from.path(), to.path());
    disk.dirSync(directory);
  }
}
