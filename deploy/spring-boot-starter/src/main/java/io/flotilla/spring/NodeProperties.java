package io.flotilla.spring;

import static java.util.stream.Collectors.joining;

import io.flotilla.spring.FlotillaProperties.TestKit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The properties below {@code flotilla.server}, and the condition that they ask for a node. A test
 * with a store of the test kit starts none, because it could join a real cluster.
 */
final class NodeProperties implements Condition {
  private static final String PREFIX = "flotilla.server";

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
    for (String name : names) {
      binder
          .bind(PREFIX + "." + name, Bindable.listOf(String.class))
          .ifBound(
              values -> {
                settings.keySet().removeIf(spelling -> lettersOf(spelling).equals(lettersOf(name)));
                settings.put(
                    name, values.stream().map(NodeProperties::element).collect(joining(",")));
              });
    }
    return settings;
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
