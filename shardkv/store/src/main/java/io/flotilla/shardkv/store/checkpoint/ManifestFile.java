package io.flotilla.shardkv.store.checkpoint;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.BadSectors;
import java.nio.ByteBuffer;
import java.util.Locale;

/** A manifest on the disk. On the file loop. */
public record ManifestFile(Disk disk, String path) {
  private static final String DAMAGED = "MANIFEST.damaged";
  private static final String OUTVOTED = "MANIFEST.outvoted";
  private static final int BYTES_MAX = 256 << 20;

  /** The manifest of the store's checkpoint. */
  public static ManifestFile inForce(Disk disk, String directory) {
    return new ManifestFile(disk, directory + "/MANIFEST");
  }

  /** The manifest of a checkpoint that was condemned for a damaged file. */
  public static ManifestFile damaged(Disk disk, String directory) {
    return new ManifestFile(disk, directory + "/" + DAMAGED);
  }

  /** The manifest of a checkpoint whose intact files hold other rows than the majority has. */
  public static ManifestFile outvoted(Disk disk, String directory) {
    return new ManifestFile(disk, directory + "/" + OUTVOTED);
  }

  /** Whether a name is that of {@link #damaged} or {@link #outvoted}. */
  static boolean isCondemned(String name) {
    return name.equals(DAMAGED) || name.equals(OUTVOTED);
  }

  public boolean exists() throws DiskException {
    return disk.exists(path);
  }

  /** {@link Manifest#NONE} if the file is missing. */
  public Manifest read() throws DiskException, StoreDamage {
    return exists() ? BadSectors.read(disk, path, this::decode) : Manifest.NONE;
  }

  private Manifest decode(DiskFile file) throws DiskException, StoreDamage {
    if (file.size() > BYTES_MAX) {
      throw new StoreDamage(path, "holds " + file.size() + " bytes");
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
    file.read(0, bytes);
    ByteString whole = ByteString.copyFrom(bytes.flip());
    int version =
        ManifestCodec.versionOf(whole).orElseThrow(() -> new StoreDamage(path, "checksum"));
    if (!ManifestCodec.reads(version)) {
      // Not reported as damage, which would discard files that another release can read.
      throw new DiskException.Broken(
          String.format(
              Locale.ROOT,
              "%s is of format version %d, and this program reads versions %d and %d",
              path,
              version,
              ManifestCodec.PLAIN_VERSION,
              ManifestCodec.VERSION));
    }
    return ManifestCodec.decode(whole)
        .orElseThrow(() -> new DiskException.Broken(path + " is intact, but does not decode"));
  }
}
