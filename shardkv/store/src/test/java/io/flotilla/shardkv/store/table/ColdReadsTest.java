package io.flotilla.shardkv.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses a real mapping. The holes of a sparse file are not in memory until they are read. */
@EnabledOnOs(OS.LINUX)
final class ColdReadsTest {
  private static final int STRIDE = 4 << 20;
  private static final int PLACES = 100;

  @Test
  void aPageThatIsNotInMemoryEndsTheWarmth(@TempDir Path directory) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(directory.resolve("t").toFile(), "rw")) {
      file.setLength((long) PLACES * STRIDE);
      MappedByteBuffer mapped =
          file.getChannel().map(FileChannel.MapMode.READ_ONLY, 0, file.length());
      ColdReads cold = new ColdReads(200);

      for (int i = 0; i < 300; i++) {
        cold.before(cold.next(), mapped, 0, 100);
      }
      assertThat(cold.isWarm()).isTrue();

      for (int i = 1; i < PLACES; i++) {
        cold.before(cold.next(), mapped, i * STRIDE, 100);
      }
      assertThat(cold.isWarm()).isFalse();
    }
  }
}
