package io.flotilla.spring;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.spring.FlotillaProperties.TestKit;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Stops an application that has {@code flotilla.test-kit} set, and a store that is not made from
 * the test kit's. Such a store may reach a real cluster, so no other bean must get it.
 */
final class TestKitGuard implements BeanPostProcessor {
  /** A test may have replaced these beans with mocks. */
  private static final Set<String> KIT_BEANS =
      Set.of("flotillaFake", "flotillaCluster", "flotillaTestClient");

  private final TestKit kit;
  private final ConfigurableListableBeanFactory beans;

  TestKitGuard(TestKit kit, ConfigurableListableBeanFactory beans) {
    this.kit = kit;
    this.beans = beans;
    // Spring shows a post-processor only the beans that it creates later.
    for (String name : beans.getSingletonNames()) {
      if (beans.getSingleton(name) instanceof KeyValueStore store) {
        check(store, name);
      }
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    return check(bean, name);
  }

  /** This is the only call for the product of a {@code FactoryBean}. */
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return check(bean, name);
  }

  private Object check(Object bean, String name) {
    boolean isStore = bean instanceof KeyValueStore || bean instanceof BlockingStore;
    if (kit == TestKit.NONE || !isStore || isOfTheKit(bean, name)) {
      return bean;
    }
    // No client can connect to a fake, whatever its bean was given.
    boolean isReal = kit == TestKit.FAKE && bean instanceof FlotillaClient;
    if (!isReal && usesTheKit(name, new HashSet<>())) {
      return bean;
    }
    if (bean instanceof FlotillaClient client) {
      client.close();
    }
    throw new FlotillaException(
        Code.INVALID_ARGUMENT,
        "flotilla.test-kit is set, but the bean '"
            + name
            + "' is not made from the test kit's store, and may reach a real cluster; leave it"
            + " out of tests, for example with @Profile");
  }

  private boolean usesTheKit(String name, Set<String> seen) {
    Stream<String> declarer =
        beans.containsBeanDefinition(name)
            ? Stream.ofNullable(beans.getBeanDefinition(name).getFactoryBeanName())
            : Stream.empty();
    return Stream.concat(Stream.of(beans.getDependenciesForBean(name)), declarer)
        .filter(seen::add)
        .anyMatch(used -> isOfTheKit(beans.getSingleton(used), used) || usesTheKit(used, seen));
  }

  private static boolean isOfTheKit(@Nullable Object bean, String name) {
    return KIT_BEANS.contains(name) || (bean != null && isOfTheKit(bean));
  }

  /** Compares the package's name, because the test kit may be missing from the class path. */
  static boolean isOfTheKit(Object bean) {
    return bean.getClass().getPackageName().equals("io.flotilla.testkit");
  }
}
