package io.flotilla.spring;

import io.flotilla.client.CallListener;
import io.flotilla.client.ClusterListener;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.embedded.FlotillaNode;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * The embedded node. The client depends on it, so Spring closes first the application's beans, then
 * the client with its locks, and last the node.
 */
@AutoConfiguration(
    before = {FlotillaAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class})
@ConditionalOnClass(FlotillaNode.class)
@Conditional(NodeProperties.class)
public final class FlotillaNodeAutoConfiguration {
  FlotillaNodeAutoConfiguration() {}

  /** The other nodes need this one, whether or not a bean asks for it. */
  @Bean
  @Lazy(false)
  FlotillaNode flotillaNode(
      FlotillaProperties properties, Environment environment, ApplicationEventPublisher events) {
    Map<String, String> settings =
        NodeProperties.settings(environment, FlotillaNode.settingNames());
    if (!properties.clusterId().isEmpty()) {
      settings.put("cluster-id", properties.clusterId());
    }
    // An image's build starts the application once for its class archive, without volume or keys.
    if ("onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"))) {
      return FlotillaNode.unstarted(settings);
    }
    FlotillaNode node = start(settings, environment);
    var _ =
        node.failure()
            .thenRun(() -> AvailabilityChangeEvent.publish(events, node, LivenessState.BROKEN));
    return node;
  }

  @Bean
  @ConditionalOnMissingBean(KeyValueStore.class)
  FlotillaClient flotillaClient(
      FlotillaNode node,
      FlotillaProperties properties,
      Environment environment,
      ObjectProvider<CallListener> listeners,
      ObjectProvider<ClusterListener> changes) {
    return FlotillaAutoConfiguration.connect(
        properties.config(node.clientConfig(), environment), listeners, changes);
  }

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  NodeAvailability applicationAvailability(FlotillaNode node, ApplicationEventPublisher events) {
    return new NodeAvailability(node, events);
  }

  @Bean
  ClusterReport flotillaClusterReport(FlotillaNode node) {
    return new ClusterReport(node);
  }

  private static FlotillaNode start(Map<String, String> settings, Environment environment) {
    try {
      return FlotillaNode.start(settings, NodeLog.loggers());
    } catch (FlotillaException refused) {
      String reason = String.valueOf(refused.getMessage());
      throw settings.keySet().stream()
          .filter(key -> reason.contains("unknown key '" + key + "'"))
          .flatMap(key -> NodeProperties.originOf(key, environment).stream())
          .map(origin -> new FlotillaException(refused.code(), reason + "; it is set in " + origin))
          .findFirst()
          .orElse(refused);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metrics {
    @Bean
    MeterBinder flotillaNodeMeters(FlotillaNode node, ClusterReport report) {
      return new NodeMeters(node, report);
    }
  }
}
