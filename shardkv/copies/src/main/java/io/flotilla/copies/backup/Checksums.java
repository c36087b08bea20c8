package io.flotilla.copies.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.Place;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The list of a backup's files with the checksums of their plain contents, in the format of {@code
 * sha256sum}. It is written last, so a backup without it is incomplete.
 */
record Checksums(SortedMap<String, String> files) {
  static final String NAME = "SHA256SUMS";

  private static final int HEX_DIGITS = 64;
  private static final int SHOWN_MAX = 120;
  private static final Pattern LINE =
      Pattern.compile(
          "[0-9a-f]{64}  (" + Pattern.quote(StoredFile.IN_POOL) + ")?[A-Za-z0-9][A-Za-z0-9._-]*");

  /** Whether there is a complete backup. */
  static boolean isIn(Place backup) throws IOException {
    try {
      backup.storage().open(NAME).close();
      return true;
    } catch (NoSuchFileException absent) {
      return false;
    }
  }

  /** The failure for a place without the list. */
  static CopyFailure absent(Place backup) {
    return CopyFailure.badInput("%s: is not a complete backup: it has no %s", backup, NAME);
  }

  /** Reads the list of a backup. Empty if the backup is not complete, or has been deleted. */
  static Optional<Checksums> find(Place backup) throws IOException {
    String text;
    try {
      text = new String(backup.read(NAME), ISO_8859_1);
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
    SortedMap<String, String> files = new TreeMap<>();
    for (String line : text.lines().toList()) {
      if (!LINE.matcher(line).matches()) {
        throw new StoredFile(backup, NAME)
            .damaged("malformed checksum line: " + Ascii.truncate(line, SHOWN_MAX, "..."));
      }
      files.put(line.substring(HEX_DIGITS + 2), line.substring(0, HEX_DIGITS));
    }
    return Optional.of(new Checksums(files));
  }

  byte[] encode() {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> file : files.entrySet()) {
      text.append(file.getValue()).append("  ").append(file.getKey()).append('\n');
    }
    return text.toString().getBytes(ISO_8859_1);
  }

  /** The checksum of a file that the backup needs. */
  String of(Place backup, String name) throws DamagedFile {
    String checksum = files.get(name);
    if (checksum == null) {
      throw new StoredFile(backup, NAME).damaged("it does not list " + name);
    }
    return checksum;
  }

  /**
   * Opens a file of the backup. In place of its end, a damaged file gives a {@link DamagedFile}.
   */
  InputStream open(Place backup, String name) throws IOException {
    String expected = of(backup, name);
    StoredFile file = StoredFile.of(backup, name);
    HashingInputStream in = new HashingInputStream(Hashing.sha256(), file.open());
    return new InputStream() {
      private boolean isChecked;

      @Override
      public int read() throws IOException {
        return checked(in.read());
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        return checked(in.read(buffer, offset, length));
      }

      @Override
      public void close() throws IOException {
        in.close();
      }

      private int checked(int result) throws DamagedFile {
        if (result < 0 && !isChecked) {
          isChecked = true;
          if (!in.hash().toString().equals(expected)) {
            throw file.damaged("checksum mismatch");
          }
        }
        return result;
      }
    };
  }
}
