package io.flotilla.embedded;

import java.time.Duration;
import java.util.Map;

/** The first example of docs/use/embedded.md. It takes the default ports, so no test runs it. */
final class Greeting {
  private Greeting() {}

  public static void main(String[] arguments) {
    var settings = Map.of("node.id", "1", "node.dir", "/var/lib/shop");
    try (FlotillaNode node = FlotillaNode.start(settings)) {
      node.awaitReady(Duration.ofMinutes(1));
      node.client().blocking().put("greeting", "hello");
    }
  }
}
