package io.flotilla.deploy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.docs.Page.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules and tests in bench/mutants/marks.md exist. */
final class MarkMapTest {
  private static final String MARKED =
      "(common/(base|client)|raft|shardkv(/\\w+)?|shardctrler)/src/main/java/.*";

  private final List<Row> rows = Page.of("bench/mutants/marks.md").rows();

  @Test
  void everyRuleIsMarkedOnce() {
    List<String> marks =
        Checkout.FILES.entrySet().stream()
            .filter(file -> file.getKey().matches(MARKED))
            .flatMap(file -> Page.matches("// SAFETY ([a-z0-9-]+): ", file.getValue()).stream())
            .toList();
    assertThat(marks).doesNotHaveDuplicates().containsAll(rows.stream().map(Row::subject).toList());
  }

  @Test
  void everyRowNamesATestClass() {
    assertThat(rows).isNotEmpty();
    for (Row row : rows) {
      // The method may be inherited.
      assertThat(row.target().inlineCode())
          .hasSize(1)
          .allMatch(test -> Checkout.hasTest(test.replaceFirst("#.*", "")));
    }
  }
}
