package io.flotilla.spring;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.Codec;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.core.serializer.DefaultSerializer;

/** The cache manager, for an application that enables caching and chooses no other provider. */
@AutoConfiguration(
    after = FlotillaAutoConfiguration.class,
    beforeName = {
      "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
      "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
    })
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnMissingBean({CacheManager.class, CacheResolver.class})
@ConditionalOnProperty(name = "flotilla.cache.enabled", matchIfMissing = true)
@ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
@EnableConfigurationProperties(CacheLifetimes.class)
public final class FlotillaCacheAutoConfiguration {
  FlotillaCacheAutoConfiguration() {}

  @Bean
  FlotillaCacheManager cacheManager(
      KeyValueStore store,
      FlotillaProperties properties,
      CacheLifetimes lifetimes,
      @Qualifier("flotillaCacheCodec") ObjectProvider<Codec<Object>> own,
      ResourceLoader application,
      Environment environment) {
    DefaultDeserializer reader = new DefaultDeserializer(application.getClassLoader());
    Codec<Object> serialized =
        Codec.of(new DefaultSerializer()::serializeToByteArray, reader::deserializeFromByteArray);
    FlotillaProperties.Cache cache = properties.cache();
    return new FlotillaCacheManager(
        store,
        cache.prefix().isBlank() ? defaultPrefix(store, properties, environment) : cache.prefix(),
        own.getIfAvailable(() -> serialized),
        cache.timeToLive(),
        lifetimes.durations());
  }

  /** Applications that share a cluster often have caches with the same name. */
  private static String defaultPrefix(
      KeyValueStore store, FlotillaProperties properties, Environment environment) {
    String name = environment.getProperty("spring.application.name", "");
    if (!name.isBlank()) {
      return "cache/" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
    }
    FlotillaProperties.require(
        properties.testKit() != FlotillaProperties.TestKit.NONE || TestKitGuard.isOfTheKit(store),
        "caching needs spring.application.name or flotilla.cache.prefix, or this application would"
            + " share its caches with others on the cluster");
    return "cache/";
  }
}
