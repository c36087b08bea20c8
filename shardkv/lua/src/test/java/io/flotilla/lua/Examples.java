package io.flotilla.lua;

import io.flotilla.lua.runtime.Limits;
import io.flotilla.lua.runtime.LuaError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Scripts, with the outcomes that were recorded from Redis. */
final class Examples {
  static final Sandbox SANDBOX = Sandbox.standard();
  static final Limits LIMITS = new Limits(1_000_000, 8 << 20);
  private static final String SHOW = read("show.lua").replace('\n', ' ');

  record Example(String source, String outcome) {}

  private Examples() {}

  static List<Example> all() {
    List<String> lines =
        Stream.of("language.txt", "errors.txt", "libraries.txt")
            .flatMap(name -> read(name).lines())
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(line -> line.strip().replace('¶', '\n'))
            .toList();
    return IntStream.range(0, lines.size() / 2)
        .mapToObj(i -> new Example(lines.get(2 * i), lines.get(2 * i + 1)))
        .toList();
  }

  static Object run(String source) {
    return Script.compile("user_script", source).run(SANDBOX.start(LIMITS, "no host"));
  }

  /** Returns all the results of a script as text, or its error. */
  static Object outcome(String source) {
    try {
      return run(SHOW + "return show((function(...) " + source + "\nend)())");
    } catch (LuaError error) {
      return "error: " + error.getMessage();
    }
  }

  private static String read(String name) {
    try (InputStream in = Examples.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }
}
