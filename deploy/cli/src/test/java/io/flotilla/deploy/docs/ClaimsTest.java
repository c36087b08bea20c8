package io.flotilla.deploy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.docs.Page.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A claim stays in the index only as long as a test stands behind it. */
final class ClaimsTest {
  @Test
  void everyClaimNamesTestsThatExist() {
    assertThat(Page.of("deploy/cli/src/test/resources/claims.md").rows())
        .isNotEmpty()
        .filteredOn(row -> !isTested(row))
        .as("rows without a test, or with an unknown one")
        .isEmpty();
  }

  private static boolean isTested(Row row) {
    List<String> tests = row.target().inlineCode();
    return !tests.isEmpty() && tests.stream().allMatch(Checkout::hasTest);
  }
}
