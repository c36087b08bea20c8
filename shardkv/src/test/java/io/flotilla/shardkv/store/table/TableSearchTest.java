package io.flotilla.shardkv.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.walk.Slot;
import io.flotilla.sim.SimDisk;
import io.flotilla.sim.Simulation;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Point reads agree with the pages that MapDB writes. */
final class TableSearchTest {
  @ParameterizedTest
  @CsvSource({
    "1, 0, 10",
    "9, 0, 10",
    "20000, 0, 1",
    "5000, 44, 300",
    "3000, 124, 3072",
    "200, 4090, 3072"
  })
  void findsEveryKeyAndNoOther(int keys, int sharedBytes, int valueBytesMax) throws Exception {
    SplittableRandom random = new SplittableRandom(keys);
    TreeMap<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
    while (rows.size() < keys) {
      rows.put(
          key(random, sharedBytes),
          Row.of(
              ByteString.copyFrom(new byte[random.nextInt(valueBytesMax + 1)]), random.nextLong()));
    }
    TableFile file = write(rows);
    TableSearch search =
        new TableSearch(
            file.copy(0, Integer.MAX_VALUE).asReadOnlyByteBuffer(),
            (int) (file.entry().tableBytes() - file.entry().filterBytes()) / TableFile.PAGE_BYTES);

    for (Map.Entry<byte[], Row> row : rows.entrySet()) {
      byte[] record = search.find(row.getKey()).orElseThrow();
      assertThat(file.row(row.getKey(), record).orElseThrow().whole()).isEqualTo(row.getValue());
      byte[] other = key(random, sharedBytes);
      assertThat(search.find(other).isPresent()).isEqualTo(rows.containsKey(other));
    }
    assertThat(search.find(new byte[0])).isEmpty();
  }

  private static TableFile write(TreeMap<byte[], Row> rows) throws Exception {
    SimDisk disk = new Simulation(1).node("n1").disk();
    disk.createDirectories("s");
    try (TableWriter writer = new TableWriter(disk, "s", 1)) {
      for (Map.Entry<byte[], Row> row : rows.entrySet()) {
        writer.put(row.getKey(), Slot.of(row.getValue()));
      }
      return writer.finish();
    }
  }

  /** Few different bytes, so that keys are prefixes of each other and end in zeros. */
  private static byte[] key(SplittableRandom random, int sharedBytes) {
    byte[] key = new byte[sharedBytes + 1 + random.nextInt(18)];
    for (int i = sharedBytes; i < key.length; i++) {
      key[i] = (byte) random.nextInt(-1, 2);
    }
    return key;
  }
}
