package io.flotilla.shardkv.store.checkpoint;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static io.flotilla.shardkv.store.row.RowKind.SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.StoreScript;
import io.flotilla.shardkv.store.StoreWorld;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files match docs/formats/checkpoint.md. After an intended change, raise the version and
 * rewrite them: {@code -Dflotilla.checkpoint.rewrite=true}.
 */
final class CheckpointFormatTest {
  private static final int FORMAT = 7;
  private static final Namespace ONE = new Namespace(1, 5);
  private static final Namespace TWO = new Namespace(2, -5);

  private final StoreWorld world = new StoreWorld(1);

  private SortedFileStore open() throws Exception {
    return SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "s");
  }

  /** Two layers: rows of all kinds, and over them a removed key and a dropped namespace. */
  private void write() throws Exception {
    SortedFileStore store = open();
    store.put(ONE, DATA, bytes("large"), Row.of(bytes("x".repeat(80_000)), 1));
    for (int i = 0; i < 20; i++) {
      store.put(ONE, DATA, bytes("key" + i), Row.of(bytes("value" + i), 9));
    }
    store.put(ONE, DATA, bytes("small"), Row.of(bytes("y"), 2));
    store.put(ONE, DATA, bytes("deleted"), Row.tombstone(3));
    store.put(ONE, SESSION, bytes("session"), Row.of(bytes("z"), 0));
    store.put(TWO, DATA, bytes("dropped"), Row.of(bytes("d"), 1));
    world.checkpoint(store, 1, "first");
    store.put(ONE, DATA, bytes("new"), Row.of(bytes("n"), 4));
    store.remove(ONE, SESSION, bytes("session"));
    store.dropNamespace(TWO);
    world.checkpoint(store, 2, "second");
  }

  @Test
  void writtenFilesMatchTheGoldenFiles() throws Exception {
    write();
    if (Boolean.getBoolean("flotilla.checkpoint.rewrite")) {
      rewrite();
    }
    for (String name : StoreWorld.GOLDEN_FILES) {
      assertThat(read("s/" + name)).as(name).isEqualTo(golden(name));
    }
  }

  /** The tables of format 3 have no blocks, and the filters of format 6 have prefixes. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4, 6, FORMAT})
  void goldenFilesAreReadable(int format) throws Exception {
    world.install(format);
    SortedFileStore store = open();
    assertThat(store.recovered()).isEqualTo(StoreWorld.header(2));
    assertThat(store.recoveredMeta()).isEqualTo(bytes("second"));
    assertThat(StoreWorld.rows(store)).hasSize(24);
    assertThat(store.get(ONE, DATA, bytes("large")).orElseThrow().value().size()).isEqualTo(80_000);
    assertThat(store.get(ONE, DATA, bytes("deleted"))).contains(Row.tombstone(3));
    assertThat(store.get(ONE, DATA, bytes("new"))).contains(Row.of(bytes("n"), 4));
    assertThat(store.get(ONE, SESSION, bytes("session"))).isEmpty();
    assertThat(store.namespaces()).containsExactly(ONE);
  }

  @Test
  void aNewerVersionIsRefusedByNameAndLeftAlone() throws Exception {
    world.install(FORMAT);
    byte[] manifest = golden("MANIFEST");
    int newer = ManifestCodec.VERSION + 1;
    CRC32C crc = new CRC32C();
    ByteBuffer head = ByteBuffer.wrap(manifest).putInt(8, newer);
    crc.update(manifest, 8, 8);
    crc.update(manifest, ManifestCodec.HEAD_BYTES, manifest.length - ManifestCodec.HEAD_BYTES);
    head.putInt(ManifestCodec.HEAD_BYTES - 4, (int) crc.getValue());
    write("s/MANIFEST", manifest);
    List<String> files = world.disk().files();
    assertThatThrownBy(() -> open())
        .isInstanceOf(DiskException.Broken.class)
        .hasMessageContaining("s/MANIFEST is of format version " + newer);
    assertThat(world.disk().files()).isEqualTo(files);
  }

  @Test
  void oldTablesAreRewrittenAtTheNextCheckpoint() throws Exception {
    world.install(3);
    // With these sizes, a values file that was packed would stay.
    SortedFileStore store = StoreScript.open(world, "s");
    var rows = StoreWorld.rows(store);
    world.checkpoint(store, 3, "");

    assertThat(world.disk().list("s"))
        .doesNotContain("sorted-1.sdb", "sorted-2.sdb", "values-1.dat");
    assertThat(StoreWorld.rows(open())).isEqualTo(rows);
  }

  private void rewrite() throws Exception {
    Files.createDirectories(StoreWorld.golden(FORMAT));
    for (String name : StoreWorld.GOLDEN_FILES) {
      Files.write(StoreWorld.golden(FORMAT).resolve(name), read("s/" + name));
    }
  }

  private void write(String path, byte[] bytes) throws DiskException {
    world.disk().delete(path);
    try (DiskFile file = world.disk().create(path)) {
      file.write(0, ByteBuffer.wrap(bytes));
    }
  }

  private byte[] read(String path) throws DiskException {
    try (DiskFile file = world.disk().open(path)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return bytes.array();
    }
  }

  private byte[] golden(String name) throws IOException {
    return Files.readAllBytes(StoreWorld.golden(FORMAT).resolve(name));
  }
}
