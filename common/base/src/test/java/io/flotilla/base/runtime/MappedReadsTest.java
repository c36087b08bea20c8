package io.flotilla.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page behind the end of a truncated file fails as a bad sector does: with SIGBUS. */
final class MappedReadsTest {
  private static final int BYTES = 128 << 10;

  @TempDir Path directory;

  @Test
  void anUnreadablePageFailsItsReadInInterpretedAndCompiledCode() throws DiskException {
    try (DiskFile file = FileDisk.open(directory).create("file")) {
      for (int round = 0; round < 30; round++) {
        file.preallocate(BYTES);
        ByteBuffer mapped = file.map();
        long sum = 0;
        for (int warmUp = 0; warmUp < 100 * round * round; warmUp++) {
          sum += read(mapped, warmUp % 2 == 0);
        }
        assertThat(sum).isZero();

        file.truncate(0);

        assertThatThrownBy(() -> read(mapped, true)).isInstanceOf(InternalError.class);
        assertThatThrownBy(() -> read(mapped, false)).isInstanceOf(InternalError.class);
      }
    }
  }

  private static int read(ByteBuffer mapped, boolean inBulk) {
    return MappedReads.call(() -> {
      if (!inBulk) {
        return mapped.getInt(BYTES / 2);
      }
      byte[] bytes = new byte[100];
      mapped.get(BYTES / 2, bytes);
      return (int) bytes[0];
    });
  }
}
