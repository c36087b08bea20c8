package io.flotilla.shardkv.store.integrity;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.checkpoint.Manifest;
import io.flotilla.shardkv.store.checkpoint.ManifestFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileCheck;
import io.flotilla.shardkv.store.table.FileEntry;

/**
 * What ordinary reads prove about a file that is under suspicion. Only a wrong checksum, a wrong
 * length, a missing file and the disk's own error are proof. All replicas run the same code on the
 * same kind of system, so any other failure may be happening to all of them.
 *
 * @param reason one line for the operator
 */
public record DamageCheck(Verdict verdict, String reason) {
  /** What was found. */
  public enum Verdict {
    /** The file is intact, or it could not be examined. Nothing has changed. */
    UNPROVEN,
    /** The file was damaged, and its parity has restored it. */
    MENDED,
    /** The disk has failed to read the file. That is proof if it lasts. */
    UNREADABLE,
    /** The file is damaged beyond mending. */
    DAMAGED
  }

  /**
   * Verifies the whole file that {@code sign} names, in the closed store in {@code directory}, and
   * mends it if it can. Blocks; on the file loop.
   */
  public static DamageCheck of(Disk disk, String directory, StoreDamage sign) {
    try {
      return examine(disk, directory, sign);
    } catch (DiskException | StoreDamage | RuntimeException failure) {
      return unproven(sign, "the file cannot be examined: " + failure);
    }
  }

  private static DamageCheck examine(Disk disk, String directory, StoreDamage sign)
      throws DiskException, StoreDamage {
    Manifest manifest;
    try {
      manifest = ManifestFile.inForce(disk, directory).read();
    } catch (StoreDamage damage) {
      // A disk that fails for other files too says nothing about the suspected one.
      if (!damage.file().equals(sign.file())) {
        throw damage;
      }
      return proven(damage);
    }
    for (FileEntry file : manifest.files()) {
      if (sign.file().equals(directory + "/" + file.name())) {
        return verify(disk, directory, file, sign);
      }
    }
    return unproven(sign, "no file of the checkpoint is known to be damaged");
  }

  private static DamageCheck verify(Disk disk, String directory, FileEntry file, StoreDamage sign)
      throws DiskException {
    try {

      FileCheck.verify(disk, directory, file);
      return unproven(sign, "the file is intact");
    } catch (StoreDamage damage) {
      return ParityFiles.mend(disk, directory, file)
          ? new DamageCheck(Verdict.MENDED, reasonOf(damage))
          : proven(damage);
    }
  }

  private static DamageCheck proven(StoreDamage damage) {
    boolean isUnreadable = damage.getCause() instanceof DiskException.Unreadable;
    return new DamageCheck(isUnreadable ? Verdict.UNREADABLE : Verdict.DAMAGED, reasonOf(damage));
  }

  private static DamageCheck unproven(StoreDamage sign, String why) {
    return new DamageCheck(Verdict.UNPROVEN, sign.getMessage() + "; " + why);
  }

  private static String reasonOf(StoreDamage damage) {
    return "checkpoint damaged: " + damage.getMessage();
  }
}
