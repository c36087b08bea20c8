package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Endpoints as people write them. */
final class EndpointsTest {
  @ParameterizedTest
  @ValueSource(strings = {"a:1,[::1]:2", "a:1, [::1]:2", " a:1,[::1]:2,"})
  void oneStringMayListSeveral(String typed) {
    assertThat(ClientConfig.of(List.of(typed)).endpoints()).containsExactly("a:1", "[::1]:2");
  }

  @Test
  void anEmptyIdIsNoSilentPin() {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(FlotillaClient.class.getName());
    log.setFilter(record -> !warnings.add(record.getMessage()));
    try {
      ClientConfig config = ClientConfig.of(List.of("a:1"));
      assertThat(config.withCluster("c1").cluster()).isEqualTo("c1");
      assertThat(config.withCluster(" ").cluster()).isEmpty();
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).filteredOn(text -> text.contains("an empty id")).hasSize(1);
  }
}
