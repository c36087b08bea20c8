package io.flotilla.spring;

import static java.util.stream.Collectors.joining;

import io.flotilla.spring.FlotillaProperties.TestKit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.origin.Origin;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The properties below {@code flotilla.server}, and the condition that they ask for a node. A test
 * with a store of the test kit starts none, because it could join a real cluster.
 */
final class NodeProperties implements Condition {
  private static final String PREFIX = "flotilla.server";

  /** Kubernetes sets these in every pod, for a Service whose name begins with flotilla-server. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "FLOTILLA_SERVER(_\\w+)?_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://)");

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return askForNode(context.getEnvironment());
  }

  static boolean askForNode(Environment environment) {
    Binder binder = Binder.get(environment);
    return !binder.bind(PREFIX + ".node.id", String.class).orElseGet(() -> "").isBlank()
        && binder.bind("flotilla.test-kit", TestKit.class).orElseGet(() -> TestKit.NONE)
            == TestKit.NONE;
  }

  /**
   * Binds each setting by its own name, so that Spring's rules for variables, lists and precedence
   * apply. Other properties are passed on as they are, for the node to refuse.
   */
  static Map<String, String> settings(Environment environment, List<String> names) {
    Binder binder = Binder.get(environment);
    Map<String, String> settings =
        new TreeMap<>(
            binder.bind(PREFIX, Bindable.mapOf(String.class, String.class)).orElseGet(Map::of));
    List<String> links = serviceLinks(environment);
    settings.keySet().removeIf(key -> links.contains(lettersOf(PREFIX + key)));
    for (String name : names) {
      binder
          .bind(PREFIX + "." + name, Bindable.listOf(String.class))
          .ifBound(values -> {
            settings.keySet().removeIf(spelling -> lettersOf(spelling).equals(lettersOf(name)));
            settings.put(name, values.stream().map(NodeProperties::element).collect(joining(",")));
          });
    }
    return settings;
  }

  /** The file and line, or the variable, that has set a key. */
  static Optional<Origin> originOf(String key, Environment environment) {
    var name = ConfigurationPropertyName.adapt(PREFIX + "." + key, '.');
    return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false)
        .flatMap(source -> Stream.ofNullable(source.getConfigurationProperty(name)))
        .flatMap(property -> Stream.ofNullable(property.getOrigin()))
        .findFirst();
  }

  private static List<String> serviceLinks(Environment environment) {
    List<String> links = new ArrayList<>();
    for (PropertySource<?> source : ((ConfigurableEnvironment) environment).getPropertySources()) {
      if (source instanceof SystemEnvironmentPropertySource variables) {
        variables.getSource().entrySet().stream()
            .filter(each -> SERVICE_LINK.matcher(each.getKey() + "=" + each.getValue()).lookingAt())
            .forEach(each -> links.add(lettersOf(each.getKey())));
      }
    }
    return links;
  }

  /** The node drops an empty element of a list unless it has quotes. */
  private static String element(String value) {
    return value.isEmpty() ? "''" : value;
  }

  /** What all spellings of a name share. An element of a list has an index at its end. */
  private static String lettersOf(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}
