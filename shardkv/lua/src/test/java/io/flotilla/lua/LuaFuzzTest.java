package io.flotilla.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.lua.runtime.LeftOut;
import io.flotilla.lua.runtime.LimitExceeded;
import io.flotilla.lua.runtime.Limits;
import io.flotilla.lua.runtime.LuaError;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code -Dflotilla.firstSeed} and {@code -Dflotilla.scripts} choose another run. */
class LuaFuzzTest {
  private static final int SCRIPTS = Integer.getInteger("flotilla.scripts", 10_000);
  private static final Limits LIMITS = new Limits(20_000, 1 << 20);
  private static final List<String> SOURCES =
      Examples.all().stream().map(Examples.Example::source).toList();
  private static final List<String> ODD_VALUES =
      List.of(
          ("nil true 0 1 -1 2 0.5 16 0/0 1/0 -1/0 2^31-1 -2^31 2^63 5e-324 '' 'a' '%' '%s%d' '(.)' '[' '\\0\\255'"
                  + " {} {3,1,2} {1,nil,'a'} _G type error cjson.null")
              .split(" "));

  private final RandomGenerator random =
      new SplittableRandom(Long.getLong("flotilla.firstSeed", 1));

  @Test
  void damagedSourceRunsOrFailsInOrder() {
    assertSomeSucceed(this::damagedSource);
  }

  @Test
  void everyFunctionTakesOddArguments() {
    String listing =
        """
        local names = {}
        for prefix, library in pairs(_G) do
          for name in pairs(type(library) == 'table' and library or {}) do
            names[#names + 1] = prefix .. '.' .. name
          end
        end
        return table.concat(names, ' ')
        """;
    List<String> functions = List.of(Examples.run(listing).toString().split(" "));
    assertSomeSucceed(() ->
        Stream.generate(() -> pick(ODD_VALUES))
            .limit(random.nextInt(5))
            .collect(Collectors.joining(",", pick(functions) + "(", ")")));
  }

  @Test
  void decodersTakeDamagedInput() {
    String message =
        Examples.run("return cmsgpack.pack({a = {1, -200, 2 ^ 40}, [0.1] = ('x'):rep(40)}, 1.5)")
            .toString();
    assertSomeSucceed(() ->
        random.nextBoolean()
            ? "cmsgpack.unpack(" + damaged(message) + ")"
            : "struct.unpack(" + damaged(">!4Hc2i3sdI9") + ", " + damaged(message) + ")");
  }

  /** Returns a literal of the text with some bytes changed. */
  private String damaged(String text) {
    int[] bytes = text.chars().toArray();
    for (int edits = random.nextInt(1, 12); edits > 0; edits--) {
      bytes[random.nextInt(bytes.length)] = random.nextInt(random.nextBoolean() ? 256 : 4);
    }
    return Arrays.stream(bytes).mapToObj(c -> "\\" + c).collect(Collectors.joining("", "'", "'"));
  }

  private String damagedSource() {
    StringBuilder source = new StringBuilder(pick(SOURCES));
    for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
      int at = random.nextInt(source.length() + 1);
      String other = pick(SOURCES);
      int from = random.nextInt(other.length());
      switch (random.nextInt(8)) {
        case 0 -> source.setLength(at);
        case 1 -> source.insert(at, (char) random.nextInt(256));
        case 2 -> source.insert(at, pick(ODD_VALUES));
        case 3 -> source.insert(at, other, from, random.nextInt(from, other.length()));
        case 4, 5 -> source.insert(at, other.charAt(from));
        default -> source.delete(at, at + random.nextInt(1, 4));
      }
    }
    return source.toString();
  }

  private static void assertSomeSucceed(Supplier<String> sources) {
    long successes = Stream.generate(sources).limit(SCRIPTS).filter(LuaFuzzTest::succeeds).count();
    assertThat(successes).isBetween(SCRIPTS / 20L, SCRIPTS / 2L);
  }

  private static boolean succeeds(String source) {
    try {
      Script.compile("s", source).run(Examples.SANDBOX.start(LIMITS, "no host"));
      return true;
    } catch (LuaError | LimitExceeded | LeftOut expected) {
      return false;
    } catch (RuntimeException crash) {
      throw new AssertionError(source, crash);
    }
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
