package io.flotilla.copies.backup;

import com.google.common.primitives.ImmutableIntArray;
import io.flotilla.base.check.Crc;
import io.flotilla.copies.ProgressCounter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A file that has matched its checksum. That could tell of later damage only at the file's end,
 * when a restore has written the damaged records. So each piece has a sum of its own. Immutable.
 *
 * @param sums of the pieces, of which only the last is short
 */
record CheckedFile(StoredFile file, ImmutableIntArray sums) {
  /** The sums of a terabyte take 32 MiB. */
  private static final int PIECE_BYTES = 128 << 10;

  /** Reads all of {@code in}, which fails unless it matches the checksum. */
  static CheckedFile read(StoredFile file, InputStream in, ProgressCounter bytes)
      throws IOException {
    ImmutableIntArray.Builder sums = ImmutableIntArray.builder();
    byte[] piece = new byte[PIECE_BYTES];
    int size;
    do {
      size = in.readNBytes(piece, 0, PIECE_BYTES);
      sums.add(Crc.of(piece, size));
      bytes.add(size);
    } while (size == PIECE_BYTES);
    return new CheckedFile(file, sums.build());
  }

  /** Reads the file again, and gives no byte of a piece that has changed. */
  InputStream open() throws IOException {
    return new Pieces(file.open());
  }

  private final class Pieces extends InputStream {
    private final InputStream in;
    private final byte[] piece = new byte[PIECE_BYTES];
    private ByteArrayInputStream rest = new ByteArrayInputStream(piece, 0, 0);
    private int next;

    Pieces(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      return rest().read();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      return rest().read(buffer, offset, length);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }

    private InputStream rest() throws IOException {
      if (rest.available() == 0 && next < sums.length()) {
        int size = in.readNBytes(piece, 0, PIECE_BYTES);
        // SAFETY no-damaged-piece-is-restored: a repetition would not remove a garbled key
        if (Crc.of(piece, size) != sums.get(next)) {
          throw file.damaged("it has changed since it was checked");
        }
        next++;
        rest = new ByteArrayInputStream(piece, 0, size);
      }
      return rest;
    }
  }
}
