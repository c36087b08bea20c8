package io.flotilla.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory with a limit behaves like a volume of that size. */
final class DiskLimitTest {
  @TempDir Path dir;
  private long nanos;

  @Test
  void filesCountWhenTheyGrowAndUntilTheyAreDeleted() throws IOException {
    Files.write(Files.createDirectories(dir.resolve("logs")).resolve("old"), new byte[1_000]);
    FileDisk disk = FileDisk.open(dir).limitedTo(10_000, () -> nanos);
    assertThat(disk.freeSpace()).isEqualTo(9_000);

    try (DiskFile file = disk.create("file")) {
      file.preallocate(4_000);
      file.write(3_000, ByteBuffer.allocate(2_000));
      file.write(0, ByteBuffer.allocate(2_000));
      assertThat(disk.freeSpace()).isEqualTo(4_000);
      assertThatThrownBy(() -> file.preallocate(9_001)).isInstanceOf(DiskException.Full.class);
    }

    disk.delete("file");
    nanos += 1_000_000_000L;
    assertThat(disk.freeSpace()).isEqualTo(9_000);
  }
}
