package io.flotilla.spring;

import io.flotilla.client.CallListener;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.ClusterListener;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.telemetry.MicrometerListener;
import io.flotilla.telemetry.OpenTelemetryListener;
import io.flotilla.testkit.FakeFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import java.util.List;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * The client and its blocking store. Every {@link CallListener} and {@link ClusterListener} bean
 * observes the client.
 */
@AutoConfiguration
@EnableConfigurationProperties(FlotillaProperties.class)
public final class FlotillaAutoConfiguration {
  FlotillaAutoConfiguration() {}

  /** It binds the property itself, because a post-processor is created before all other beans. */
  @Bean
  static TestKitGuard flotillaTestKitGuard(
      Environment environment, ConfigurableListableBeanFactory beans) {
    return new TestKitGuard(
        Binder.get(environment)
            .bind("flotilla.test-kit", FlotillaProperties.TestKit.class)
            .orElseGet(() -> FlotillaProperties.TestKit.NONE),
        beans);
  }

  @Bean
  @ConditionalOnMissingBean(KeyValueStore.class)
  FlotillaClient flotillaClient(
      FlotillaProperties properties,
      Environment environment,
      ObjectProvider<CallListener> listeners,
      ObjectProvider<ClusterListener> changes) {
    // A test must never fall back to the real cluster.
    FlotillaProperties.require(
        properties.testKit() == FlotillaProperties.TestKit.NONE,
        "flotilla.test-kit needs the dependency io.flotilla:flotilla-testkit");
    FlotillaProperties.require(
        !NodeProperties.askForNode(environment),
        AotDetector.useGeneratedArtifacts()
                && ClassUtils.isPresent(
                    "io.flotilla.embedded.FlotillaNode", getClass().getClassLoader())
            ? "Spring's AOT processing has left the node out, because flotilla.server.node.id had no"
                + " value in the build; give it any value there, and the real one at run time"
            : "flotilla.server.node.id needs the dependency io.flotilla:flotilla-embedded");
    return connect(properties.config(environment), listeners, changes);
  }

  @Bean
  @ConditionalOnMissingBean(name = "flotillaStore")
  BlockingStore<String, String> flotillaStore(KeyValueStore store) {
    return store.blocking();
  }

  static FlotillaClient connect(
      ClientConfig config,
      ObjectProvider<CallListener> listeners,
      ObjectProvider<ClusterListener> changes) {
    FlotillaClient client = connect(config, listeners);
    // The beans are looked up late, so that they may depend on the client.
    client.onClusterChange((from, to, isSuccessor) ->
        changes.orderedStream().forEach(bean -> bean.changed(from, to, isSuccessor)));
    return client;
  }

  private static FlotillaClient connect(
      ClientConfig config, ObjectProvider<CallListener> provider) {
    List<CallListener> listeners = provider.orderedStream().toList();
    FlotillaClient client = FlotillaClient.connect(config);
    for (CallListener listener : listeners) {
      client = client.withListener(listener);
    }
    return client;
  }

  /** Spring reads nested classes first, so these stores take the place of the client above. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(FakeFlotilla.class)
  static class TestKit {
    @Bean
    @ConditionalOnProperty(name = "flotilla.test-kit", havingValue = "fake")
    FakeFlotilla flotillaFake(FlotillaProperties properties) {
      return new FakeFlotilla(properties.nesting())
          .withConsistentReads(properties.consistentReads());
    }

    @Bean
    @ConditionalOnProperty(name = "flotilla.test-kit", havingValue = "cluster")
    FlotillaCluster flotillaCluster(FlotillaProperties properties) {
      return new FlotillaCluster(properties.nesting()).start();
    }

    @Bean
    @Primary
    @ConditionalOnProperty(name = "flotilla.test-kit", havingValue = "cluster")
    FlotillaClient flotillaTestClient(
        FlotillaCluster cluster,
        FlotillaProperties properties,
        ObjectProvider<CallListener> listeners) {
      return connect(
          ClientConfig.of(cluster.endpoints())
              .withDeadline(properties.deadline())
              .withNesting(properties.nesting())
              .withConsistentReads(properties.consistentReads()),
          listeners);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class Metrics {
    /** Boot binds its registries to this one. So the client depends on none, and makes no cycle. */
    private final CompositeMeterRegistry registries = new CompositeMeterRegistry();

    @Bean
    MeterBinder flotillaMeterBinder() {
      return registries::add;
    }

    @Bean
    @ConditionalOnMissingBean
    MicrometerListener flotillaMetrics() {
      return new MicrometerListener(registries);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(OpenTelemetry.class)
  static class Traces {
    @Bean
    @ConditionalOnMissingBean
    OpenTelemetryListener flotillaTraces(ObjectProvider<OpenTelemetry> telemetry) {
      return new OpenTelemetryListener(telemetry.getIfUnique(OpenTelemetry::noop));
    }
  }
}
