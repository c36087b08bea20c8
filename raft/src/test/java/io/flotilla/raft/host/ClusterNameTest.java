package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which names in a configuration fit which cluster. */
final class ClusterNameTest {
  @ParameterizedTest
  @CsvSource({
    "'',true",
    "prod-eu,true",
    "prod-eu-7a288d-b0303837,true",
    "prod,false",
    "Prod-eu,false",
    "prod-eu-000000-b0303837,false"
  })
  void theWholeNameOrTheWholeIdMustBeEqual(String configured, boolean fits) {
    assertThat(ClusterName.mismatch(configured, "prod-eu-7a288d-b0303837").isEmpty())
        .isEqualTo(fits);
  }
}
