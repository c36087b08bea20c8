package io.flotilla.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares the log on disk with a golden file derived from docs/formats/log.md. A format change
 * must update the version, that page and the file.
 */
class LogFormatTest {
  private static final String GOLDEN = "/formats/log-3.txt";
  private static final String OLD = "/formats/log-1.txt";
  private static final int LINE_BYTES = 32;
  private static final int BYTES = 2_560;
  private static final String FIRST = "wal/00000000000000000001.log";

  private static final GroupId G1 = new GroupId(1, 1);
  private static final GroupId G2 = new GroupId(2, 5);
  private static final GroupId G3 = new GroupId(3, 1);
  private static final HardState HARD = new HardState(3, 2, 1);
  private static final Entry NO_OP = new Entry(3, 1, Entry.Kind.NO_OP, ByteString.EMPTY);
  private static final Entry PUT =
      new Entry(3, 2, Entry.Kind.COMMAND, ByteString.copyFromUtf8("put a=1"));

  private final WalStore store = new WalStore(1);

  @Test
  void writesTheDocumentedFormat() throws IOException {
    store.open();
    store.append(new WalRecord.Hard(G1, HARD), new WalRecord.Entries(G1, List.of(NO_OP, PUT)));
    store.append(
        new WalRecord.Reset(G2, new LogPosition(2, 9)),
        new WalRecord.Compacted(G1, NO_OP.position()),
        new WalRecord.Lost(G2, new LogPosition(4, WalRecord.Lost.UNKNOWN_INDEX)),
        new WalRecord.Removed(G3));
    ByteBuffer written = ByteBuffer.allocate(BYTES);
    try (DiskFile file = store.disk().open(FIRST)) {
      file.read(0, written);
    }
    assertThat(text(written.array())).isEqualTo(resource(GOLDEN));
  }

  @Test
  void readsTheDocumentedFormat() throws IOException {
    putOnDisk(GOLDEN);
    WalRecovery.Result result = store.open();
    RecoveredGroup first = result.groups().get(0);
    assertThat(first).isEqualTo(new RecoveredGroup(G1, HARD, NO_OP.position(), List.of(PUT)));
    assertThat(result.groups().get(1).lost().orElseThrow().term()).isEqualTo(4);
    assertThat(result.groups()).hasSize(2);
    assertThat(result.damage().orElseThrow().groups()).containsExactly(G2);
    assertThat(result.torn()).isEmpty();
  }

  @Test // and not taken for a torn end
  void aLogOfAnOlderVersionIsRefusedByName() throws IOException {
    putOnDisk(OLD);
    assertThat(store.openDamaged()).hasMessageContaining("unknown format version 1");
  }

  private void putOnDisk(String log) throws IOException {
    store.disk().createDirectories("wal");
    try (DiskFile file = store.disk().create(FIRST)) {
      file.preallocate(4 * BYTES);
      file.write(0, ByteBuffer.wrap(bytes(resource(log))));
      file.datasync();
    }
  }

  /** Lines of 32 bytes with their offset; those of zeros are left out. */
  private static String text(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    String zeros = "0".repeat(2 * LINE_BYTES);
    for (int at = 0; at < bytes.length; at += LINE_BYTES) {
      String line = HexFormat.of().formatHex(bytes, at, at + LINE_BYTES);
      if (!line.equals(zeros)) {
        text.append(String.format("%04x  %s%n", at, line));
      }
    }
    return text.toString();
  }

  private static byte[] bytes(String text) {
    byte[] bytes = new byte[BYTES];
    text.lines()
        .forEach(line -> {
          int at = HexFormat.fromHexDigits(line, 0, 4);
          byte[] part = HexFormat.of().parseHex(line.substring(6));
          System.arraycopy(part, 0, bytes, at, part.length);
        });
    return bytes;
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = LogFormatTest.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
