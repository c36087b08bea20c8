package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Tuple;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class TableCommandTest {
  @Test
  void indexesAreListedAndDroppedWithoutTheirFunctions(@TempDir Path temp) throws IOException {
    Index<String> byCity = Index.of("city", city -> Tuple.of(city));
    Index<String> alone = Index.unique("alone", city -> Tuple.of(city));
    try (SingleNode node = new SingleNode(temp.resolve("node"));
        FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      var old = client.blocking().table("user/", Codec.TEXT, Codec.TEXT, List.of(byCity));
      List.of("1", "2").forEach(key -> old.put(key, "rome"));
      var next = client.blocking().table("user/", Codec.TEXT, Codec.TEXT, List.of(byCity, alone));
      assertThatThrownBy(() -> next.build(alone)).hasMessageContaining("same tuple");

      assertThat(node.run("table", "status", "user/").succeeded().out())
          .containsPattern("city +\\S+ +ready")
          .containsPattern("alone +\\S+ +needs-repair +0 of 2 rows");
      assertThat(node.run("table", "status", "user").exit()).isOne();
      node.run("table", "drop-index", "user/", "a/b").refused("name of an index");
      node.run("table", "drop-index", "user/", "alone").succeeded();
      assertThat(node.run("table", "drop-index", "user/", "alone").exit()).isOne();

      old.put("3", "rome");
      assertThat(node.run("count", "--prefix", "user/index/").out()).isEqualTo("3\n");
    }
  }
}
