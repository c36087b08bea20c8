package io.flotilla.lua;

import static io.flotilla.lua.runtime.Nil.NIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.lua.runtime.LeftOut;
import io.flotilla.lua.runtime.LuaError;
import io.flotilla.lua.runtime.LuaTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LuaLanguageTest {
  @ParameterizedTest
  @MethodSource("io.flotilla.lua.Examples#all")
  void scriptEndsAsInRedis(Examples.Example example) {
    assertThat(Examples.outcome(example.source()))
        .as(example.source())
        .isEqualTo(example.outcome());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"cjson.new()", "coroutine.wrap(type)", "loadstring('')", "string.dump(type)"})
  void whatIsLeftOutSaysSo(String source) {
    assertThatThrownBy(() -> Examples.run("pcall(function() " + source + " end)"))
        .isInstanceOf(LeftOut.class)
        .hasMessageMatching("'\\w+' is not supported by this server");
  }

  @Test
  void bytecodeIsASyntaxError() {
    assertThatThrownBy(() -> Script.compile("s", "\033LuaQ\0\1\4\b\4\b\0"))
        .isInstanceOf(LuaError.class)
        .hasMessage("s:1: unexpected symbol near 'char(27)'");
  }

  @Test
  void sortKeepsAllItemsIfTheOrderContradictsItself() {
    String source =
        "local t = {3, 1, 4, 2, 5} table.sort(t, function() return true end) table.sort(t)";
    assertThat(Examples.run(source + " return table.concat(t)")).isEqualTo("12345");
  }

  @Test
  void tableBehavesLikeAMap() {
    RandomGenerator random = new SplittableRandom(1);
    LuaTable table = Examples.SANDBOX.start(Examples.LIMITS, "no host").newTable();
    Map<Object, Object> expected = new LinkedHashMap<>();
    for (int round = 0; round < 60; round++) {
      double shareOfRemovals = random.nextDouble();
      for (int i = 0; i < 200; i++) {
        Object key =
            random.nextInt(4) == 0
                ? "k" + random.nextInt(5 + round)
                : (double) random.nextInt(-2, 40);
        Object value = random.nextDouble() < shareOfRemovals ? NIL : (double) i;
        table.set(key, value);
        expected.put(key, value);
        expected.remove(key, NIL);
      }
      Stream<Object> keys = Stream.iterate(table.nextKey(NIL), key -> key != NIL, table::nextKey);
      assertThat(keys.collect(Collectors.toMap(key -> key, table::get))).isEqualTo(expected);
      assertThat(expected).doesNotContainKey(table.length() + 1.0);
      assertThat(table.length()).matches(n -> n == 0 || expected.containsKey((double) n));
    }
  }
}
