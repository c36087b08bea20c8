package io.flotilla.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.ClientConfig;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class SettingsTest {
  @Test
  void aPropertyComesBeforeItsVariable() throws IOException {
    Map<String, String> environment = Map.of("FLOTILLA_ENDPOINTS", "c:3");

    assertThat(config("flotilla.endpoints=a:1, b:2 \r\n", environment).endpoints())
        .containsExactly("a:1", "b:2");
    assertThat(config("", environment).endpoints()).containsExactly("c:3");
  }

  @Test
  void whatWouldBeSilentlyIgnoredIsRefused() {
    assertRefused("flotilla.endpoint=a:1", "unknown property flotilla.endpoint");
    assertRefused("flotilla.token=secret", "needs flotilla.ca");
    assertRefused("flotilla.ca=ca.crt\nflotilla.user=ann", "flotilla.password together");
    assertRefused("flotilla.ca=ca.crt\nflotilla.key=ann.key", "flotilla.key together");
  }

  private static void assertRefused(String text, String why) {
    assertThatThrownBy(() -> config(text, Map.of())).hasMessageContaining(why);
  }

  private static ClientConfig config(String text, Map<String, String> environment)
      throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    return new Settings(properties, environment).config();
  }
}
