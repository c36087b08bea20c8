package io.flotilla.testkit;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;

/**
 * Knows the arguments that a parameterized test supplies. It uses reflection, because
 * junit-jupiter-params may be absent, and its releases keep this knowledge in different places.
 */
final class SuppliedArguments {
  private static final String PACKAGE = "org.junit.jupiter.params.";

  /** The newer name first. */
  private static final List<String> INFOS =
      List.of(PACKAGE + "ParameterInfo", PACKAGE + "support.ParameterInfo");

  private SuppliedArguments() {}

  /** Whether the test's source has a value for {@code parameter}. */
  static boolean cover(ParameterContext parameter, ExtensionContext context) {
    for (String name : INFOS) {
      try {
        return isSupplied(parameter, context, load(name, context));
      } catch (ReflectiveOperationException ofAnotherRelease) {
        // The next name may be the one of this release.
      }
    }
    // Every source supplies at least the first parameter.
    return parameter.getIndex() == 0
        && Arrays.stream(parameter.getDeclaringExecutable().getAnnotations())
            .anyMatch(each -> each.annotationType().getName().startsWith(PACKAGE));
  }

  /** Whether {@code caller} is the code that closes supplied arguments after a test. */
  static boolean isCloser(Class<?> caller) {
    return caller.getName().startsWith(PACKAGE);
  }

  private static boolean isSupplied(
      ParameterContext parameter, ExtensionContext context, Class<?> type)
      throws ReflectiveOperationException {
    Object info = type.getMethod("get", ExtensionContext.class).invoke(null, context);
    if (info == null) {
      return false;
    }
    Object declarations = type.getMethod("getDeclarations").invoke(info);
    Class<?> ofDeclarations = load(PACKAGE + "support.ParameterDeclarations", context);
    Object source = ofDeclarations.getMethod("getSourceElement").invoke(declarations);
    Object arguments = type.getMethod("getArguments").invoke(info);
    Object count =
        load(PACKAGE + "aggregator.ArgumentsAccessor", context).getMethod("size").invoke(arguments);
    return parameter.getDeclaringExecutable().equals(source)
        && parameter.getIndex() < (Integer) count;
  }

  private static Class<?> load(String name, ExtensionContext context)
      throws ClassNotFoundException {
    return Class.forName(name, true, context.getRequiredTestClass().getClassLoader());
  }
}
