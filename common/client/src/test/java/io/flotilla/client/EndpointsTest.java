package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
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
  void anEmptyIdIsRefused() {
    ClientConfig config = ClientConfig.of(List.of("a:1"));
    assertThat(config.withCluster("c1").cluster()).isEqualTo("c1");
    assertThatThrownBy(() -> config.withCluster(" ")).hasMessageContaining("is empty");
  }
}
