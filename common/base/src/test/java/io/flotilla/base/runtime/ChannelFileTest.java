package io.flotilla.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file distinguishes a full disk from a broken one in every system language. */
final class ChannelFileTest {
  private static final int ROOM = 300_000;

  @TempDir Path directory;

  @Test
  void failedPreallocationLeavesTheFileUnchanged() throws Exception {
    for (String words :
        new String[] {"No space left on device", "Kein Platz mehr", "\u7a7a\u9593"}) {
      try (FileChannel channel = open(words);
          ChannelFile file = new ChannelFile(FileDisk.open(directory), "file", channel)) {
        file.preallocate(1_000);
        file.write(0, ByteBuffer.wrap(new byte[] {7}));
        assertThatThrownBy(() -> file.preallocate(2 * ROOM))
            .isInstanceOf(DiskException.Full.class)
            .hasMessageContaining(words);
        assertThat(file.size()).isEqualTo(1_000);
        file.preallocate(ROOM / 2);
      }
    }
  }

  @Test
  void failedSyncAlwaysMeansBroken() throws Exception {
    try (NarrowChannel channel = open("No space left on device");
        ChannelFile file = new ChannelFile(FileDisk.open(directory), "file", channel)) {
      channel.isBroken = true;
      assertThatThrownBy(() -> file.preallocate(2 * ROOM)).isInstanceOf(DiskException.Broken.class);
    }
  }

  @Test
  void aWriteWithoutSpaceOrQuotaIsFullAndAnyOtherFailureIsBroken() throws Exception {
    assertThatThrownBy(() -> writeTooMuch("No space left on device"))
        .isInstanceOf(DiskException.Full.class);
    assertThatThrownBy(() -> writeTooMuch("Disk quota exceeded"))
        .isInstanceOf(DiskException.Full.class);
    assertThatThrownBy(() -> writeTooMuch("Input/output error"))
        .isInstanceOf(DiskException.Broken.class);
  }

  @Test
  void inAnotherLanguageTheFreeSpaceDecides() throws Exception {
    FileDisk disk = FileDisk.open(directory.resolve("new/parents/too"));
    IOException failure = new IOException("Kein Platz mehr");

    assertThat(disk.fullOrBroken("write", "file", 2 * disk.freeSpace(), failure))
        .isInstanceOf(DiskException.Full.class);
    assertThat(disk.fullOrBroken("write", "file", 1, failure))
        .isInstanceOf(DiskException.Broken.class);
  }

  private void writeTooMuch(String words) throws IOException {
    try (ChannelFile file = new ChannelFile(FileDisk.open(directory), "file", open(words))) {
      file.write(0, ByteBuffer.allocate(2 * ROOM));
    }
  }

  private NarrowChannel open(String words) throws IOException {
    return new NarrowChannel(
        FileChannel.open(
            directory.resolve("file"),
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE),
        words);
  }
}
