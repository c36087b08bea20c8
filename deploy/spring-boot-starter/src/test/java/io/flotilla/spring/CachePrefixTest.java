package io.flotilla.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Row;
import io.flotilla.testkit.FakeFlotilla;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;

/** Applications that share a cluster do not share their caches, unless they ask for it. */
final class CachePrefixTest {
  private final FakeFlotilla cluster = new FakeFlotilla();
  private final ApplicationContextRunner plain =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  FlotillaAutoConfiguration.class, FlotillaCacheAutoConfiguration.class));
  private final ApplicationContextRunner caching = plain.withUserConfiguration(Caching.class);

  @EnableCaching
  static class Caching {}

  @Test
  void eachApplicationHasItsOwnCaches() {
    assertUserIs("payroll", "spring.application.name=payroll");
    assertUserIs("forum", "spring.application.name=forum/{x}");
    assertUserIs("chosen", "spring.application.name=forum", "flotilla.cache.prefix=shared/");
    assertUserIs("kit");

    assertThat(cluster.blocking().scan(Range.all().keysOnly()).map(Row::key))
        .containsExactly(
            "cache/forum%2F%7Bx%7D/users/7",
            "cache/payroll/users/7", "cache/users/7", "shared/users/7");
  }

  @Test
  void withoutANameOrAPrefixOnlyCachingFailsAtTheStart() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String nobody = "flotilla.endpoints=127.0.0.1:" + silent.getLocalPort();
      caching
          .withPropertyValues(nobody)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .hasMessageContainingAll("spring.application.name", "flotilla.cache.prefix"));
      plain.withPropertyValues(nobody).run(context -> assertThat(context).hasNotFailed());
    }
  }

  @Test
  void readsAreConsistentByDefault() {
    plain
        .withPropertyValues("flotilla.test-kit=fake")
        .run(context ->
            assertThat(context.getBean(FlotillaProperties.class).consistentReads()).isTrue());
  }

  private void assertUserIs(String loaded, String... properties) {
    caching
        .withBean(KeyValueStore.class, cluster::newClient)
        .withPropertyValues(properties)
        .run(context ->
            assertThat(context.getBean(CacheManager.class).getCache("users").get("7", () -> loaded))
                .isEqualTo(loaded));
  }
}
