package io.flotilla.deploy.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.bench.simulation.workload.PagedRows;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.v1.ScanRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What native clients and commands see of collections, and how files carry them. */
@Tag("process")
final class CollectionRowsTest {
  private static final ByteString LARGE = copyFromUtf8("c/large");
  private static final ByteString SMALL = copyFromUtf8("c/small");
  private static final ByteString PAGE = new PageKey(LARGE, 1, 1).bytes();

  @TempDir static Path temp;
  private static SingleNode node;
  private static FlotillaClient client;

  @BeforeAll
  static void start() throws IOException {
    node = new SingleNode(temp.resolve("node"));
    client = FlotillaClient.connect(node.endpoint());
    // An export waits for the feature level of a new cluster.
    node.run("export").succeeded();
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  @BeforeEach
  void fill() {
    client.deleteEverything().join();
    client.transact(PagedRows.writing(LARGE, 1, "one", "two")).join();
    client.transact(PagedRows.writing(SMALL, 0)).join();
    client.put("c/string", "text").join();
  }

  @Test
  void scansCountsWatchesAndRangeDeletesHaveHeadsButNoPages() {
    assertThat(client.scan(Range.all()).join().rows())
        .extracting(row -> row.value().isCollection())
        .containsExactly(true, true, false);
    assertThat(client.count(Range.all()).join()).isEqualTo(3);
    assertThat(node.run("scan").succeeded().out()).startsWith("c/large\t(collection)\n");
    assertThat(node.run("get", "c/small").succeeded().err()).contains("holds a collection");
    assertThat(node.run("get", "c/small", "-o", "json").out()).contains("\"collection\":true");

    try (Watch watch = client.watch(WatchSpec.prefix("")).join()) {
      client.transact(PagedRows.writing(LARGE, 1, "one", "two")).join();
      assertThat(watch.next().join()).singleElement().matches(KeyChange::isCollection);
    }
    assertThat(client.deleteRange(Range.all().from(SMALL)).join()).isEqualTo(2);
    assertThat(PagedRows.read(client, LARGE).join()).containsExactly("one", "two");
  }

  @Test
  void nativeWritesCannotCorruptOrForgeACollection() {
    assertThat(node.run("append", "c/large", "x").err()).contains(CollectionRows.WRONG_TYPE);
    assertThat(node.run("incr", "c/large").err()).contains(CollectionRows.WRONG_TYPE);
    for (CompletableFuture<?> write :
        List.of(
            client.put(PAGE, SMALL),
            client.delete(PAGE),
            client.touch(PAGE, Duration.ofSeconds(1)),
            client.transact(Transaction.always().then(Transaction.delete(PAGE))))) {
      assertThatThrownBy(write::join).hasMessageContaining(CollectionRows.RESERVED_KEY);
    }
    client.put(SMALL, client.get(LARGE).join().orElseThrow()).join();

    assertThat(client.getVersioned(SMALL).join().orElseThrow().isCollection()).isFalse();
    assertThat(PagedRows.read(client, LARGE).join()).containsExactly("one", "two");
  }

  @Test
  void anExportIsImportedWholeAndAHeadWithoutItsPagesIsNot() {
    List<String> lines = node.run("export", "--prefix", "c/").succeeded().out().lines().toList();
    assertThat(lines).hasSize(5).last().asString().contains("c/large", "\"collection\":true");
    assertThat(node.run("export", "--no-consistent").err())
        .contains("c/large is a large collection");
    client.deleteEverything().join();

    assertThat(imported(List.of(lines.get(0), lines.get(4))).err())
        .contains(":2: the file lacks the pages", "nothing was imported");
    imported(Lists.reverse(lines)).succeeded();

    assertThat(PagedRows.read(client, LARGE).join()).containsExactly("one", "two");
    assertThat(PagedRows.read(client, SMALL).join()).isEmpty();
    assertThat(CollectionRows.idOf(client.get(LARGE).join().orElseThrow())).isNotEqualTo(1);
  }

  @Test
  void aFileWithACollectionIsRefusedBelowItsLevel(@TempDir Path folder) throws IOException {
    byte[] export = node.run("export").succeeded().out().getBytes(UTF_8);
    try (SingleNode old = new SingleNode(folder, false, "upgrade:\n  feature-level: 5\n")) {
      assertThat(old.run(export, "import", "--format", "jsonl", "-").err())
          .hasLineCount(1)
          .contains("nothing was imported: the cluster needs feature level 6");
    }
  }

  @Test
  void aReplayOfLostWritesLeavesLargeCollectionsOut() {
    String export = node.run("export").succeeded().out();
    client.deleteEverything().join();

    CommandResult replay =
        node.run(
            export.getBytes(UTF_8),
            "import",
            "--format",
            "jsonl",
            "--lost-writes",
            "--overwrite-conflicts",
            "-");

    assertThat(replay.succeeded().err())
        .contains("large collections, such as c/large, are left out");
    assertThat(client.get(LARGE).join()).isEmpty();
    assertThat(PagedRows.read(client, SMALL).join()).isEmpty();
  }

  @Test
  void aCopyThatDoesNotKnowCollectionsIsRefused() {
    ScanRequest old = ScanRequest.newBuilder().setWithLockKeys(true).setLimit(9).build();

    assertThatThrownBy(client.scan(old)::join).hasMessageContaining(CollectionRows.OLD_COPIER);
  }

  private static CommandResult imported(List<String> lines) {
    return node.run(String.join("\n", lines).getBytes(UTF_8), "import", "--format", "jsonl", "-");
  }
}
