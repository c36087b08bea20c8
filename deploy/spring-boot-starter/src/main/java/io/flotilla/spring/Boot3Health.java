package io.flotilla.spring;

import io.flotilla.client.KeyValueStore;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator for Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
final class Boot3Health {
  @Bean
  @ConditionalOnMissingBean(name = "flotillaHealthIndicator")
  HealthIndicator flotillaHealthIndicator(
      KeyValueStore store, ObjectProvider<ClusterReport> embedded) {
    return () ->
        FlotillaHealthAutoConfiguration.problemOf(store)
            .map(problem -> Health.down().withException(problem))
            .orElseGet(Health::up)
            .withDetails(embedded.stream().findFirst().map(ClusterReport::details).orElse(Map.of()))
            .build();
  }
}
