package io.flotilla.lua;

import static io.flotilla.lua.runtime.Nil.NIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.lua.runtime.LimitExceeded;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LuaLimitsTest {
  private static final int STACK_BYTES = 512 << 10;

  /** Each of these would finish within the limit if the work of its last statement were free. */
  private static final String COSTLY =
      """
      for i = 1, 1e3 do local same = long == twin end
      for i = 1, 1e3 do local less = long < twin end
      local t = {[long] = 1} for i = 1, 1e3 do local v = t[twin] end
      for i = 1, 1e2 do tonumber(long) end
      for i = 1, 1e2 do tonumber(long, 16) end
      long:find(long:sub(1, 1e3) .. 'b', 1, true)
      long:sub(1, 1e4):find('%bab')
      long:sub(1, 1e2):find('[^' .. long .. ']')
      long:sub(1, 20):find(('a*'):rep(8) .. 'b')
      long:sub(1, 20):find(('.-'):rep(8) .. 'b')
      local json = (' '):rep(1e5) .. 1 for i = 1, 1e2 do cjson.decode(json) end
      for i = 1, 1e3 do unpack(list) end
      for i = 1, 1e3 do cmsgpack.pack(list) end
      local t = {} for i = 1, 16 do t = {t, t, t, t} end cmsgpack.pack(t)
      local nils = '\\221\\255\\255\\255\\255' .. ('\\192'):rep(1e5) for i = 1, 1e2 do pcall(cmsgpack.unpack, nils) end
      for i = 1, 1e2 do struct.size(long) end
      for i = 1, 1e3 do pcall(struct.unpack, 's', long) end
      for i = 1, 1e3 do table.insert(list, 1, i) end
      for i = 1, 1e3 do table.remove(list, 1) end
      for i = 1, 1e3 do table.maxn(list) end
      for i = 1, 20 do table.sort(list) end
      table.insert({}, -1e7, 1)
      for i = 1, #list do list[i] = nil end for i = 1, 1e3 do next(list) end
      for i = 1, 1e4 do tostring(1e-300) end
      local function f(n) f(n > 0 and n - 1 or error()) end for i = 1, 200 do pcall(f, 50) end
      """;

  private static final String RECURSIVE =
      """
      local function f() f() end f()
      local function f() pcall(f) end f()
      local function f() local t = {} t.x, t[f()] = 1, 2 end f()
      local t = setmetatable({}, {__newindex = function(t) t.x = 1 end}) t.x = 1
      local t = setmetatable({}, {__lt = function(t) local x = t <= t end}) return t < t
      local function f() xpcall(error, f) end f()
      local function f() for _ in f do end end f()
      local function f() string.gsub('a', 'a', f) end f()
      local function f() table.sort({1, 2}, f) end f()
      local t = setmetatable({}, {__index = function(t) return t.x end}) return t.x
      local t = setmetatable({}, {__call = function(t) t() end}) t()
      local t = setmetatable({}, {__call = pcall}) t()
      tostring(setmetatable({}, {__tostring = tostring}))
      string.find(('a'):rep(1e4), ('a?'):rep(1e4))
      local t = {} t.t = t cjson.encode(t)
      cjson.decode(('['):rep(1e5))
      cmsgpack.unpack(('\\145'):rep(1e5))
      cmsgpack.unpack(('\\129'):rep(1e5))
      """;

  private static final List<Nest> NESTS =
      List.of(
          new Nest("return ", "(", ")"),
          new Nest("return ", "{", "}"),
          new Nest("return ", "type(", ")"),
          new Nest("return ", "f[", "]"),
          new Nest("return ", "not ", ""),
          new Nest("return ", "1 .. ", ""),
          new Nest("return ", "", " + 1"),
          new Nest("return ", "", ".x"),
          new Nest("", "", "()"),
          new Nest("", "", ":x()"),
          new Nest("", "do ", " end"),
          new Nest("", "if f then ", " end"),
          new Nest("", "for i = 1, 2 do ", " end"),
          new Nest("", "for _ in next, _G do ", " end"),
          new Nest("", "local function g() ", " end g()"));

  /** A way to bury a recursive call in syntax. */
  private record Nest(String start, String before, String after) {
    String source(int depth) {
      return "local function f() "
          + start
          + before.repeat(depth)
          + "f()"
          + after.repeat(depth)
          + " end f()";
    }
  }

  @Test
  void endlessLoopEnds() {
    assertThat(Examples.run("for i = 1, 1e4 do end")).isEqualTo(NIL);
    Stream.of(
            "for i = 1, 1e7 do end",
            "while true do end",
            "repeat until false",
            "for i = 1, 1, 0 do end",
            "for _ in type, 1 do end",
            "local function f() return f() end f()")
        .forEach(source -> assertExceeds(source, "the script took more than 1000000 steps"));
  }

  @Test
  void workInsideAnOperationCostsSteps() {
    String data =
        "local long, twin, list = ('a'):rep(1e5), ('a'):rep(1e5), {} for i = 1, 5e3 do list[i] = i end ";
    assertThat(Examples.run(data + "for i = 1, 1e4 do tostring(i) end")).isEqualTo(NIL);
    COSTLY.lines().forEach(source -> assertExceeds(data + source, "steps"));
  }

  @Test
  void collidingKeysCostSteps() {
    String source =
        """
        local t = {}
        local function fill(key)
          if #key == 22 then t[key] = 1 else fill(key .. 'Aa') fill(key .. 'BB') end
        end
        fill('')
        """;
    assertThat(Examples.run(source.replace("BB", "Cz"))).isEqualTo(NIL);
    assertExceeds(source, "steps");
  }

  @Test
  void growingDataEnds() {
    assertThat(Examples.run("return #('x'):rep(4e6)")).isEqualTo(4e6);
    """
    local s = 'x' while true do s = s .. s end
    string.rep('abc', 2 ^ 31 - 1)
    local s = ('x'):rep(1e5) s:gsub('.', {x = s})
    table.concat({('x'):rep(1e3):byte(1, -1)}, ('x'):rep(1e5))
    local t while true do t = {t, a = t} end
    local s = ('x'):rep(1e6) cmsgpack.pack{s, s, s, s, s, s, s, s, s}
    cmsgpack.unpack('\\221\\255\\255\\255\\255' .. ('\\144'):rep(1e6))
    local s = ('x'):rep(1e6) struct.pack('sssssssss', s, s, s, s, s, s, s, s, s)
    local function f(...) return f(1, ...) end f()
    """
        .lines()
        .forEach(source -> assertExceeds(source, "the script allocated more than 8388608 bytes"));
  }

  @Test
  void stringsThatAreGoneDoNotCount() {
    """
    local s = '' for i = 1, 2600 do s = s .. '0123456789' end return #s
    local t = {s = ''} for i = 1, 2600 do t.s = '0123456789' .. t.s end return #t.s
    local s = '' local function add() s = s .. '0123456789' end for i = 1, 2600 do add() end return #s
    local s = '' for i = 1, 26 do for _ in ('x'):rep(100):gmatch('.') do s = s .. '0123456789' end end return #s
    local function f(s) if #s == 26000 then return #s end return f(s .. '0123456789') end return f('')
    local s = ('x'):rep(26400) for i = 1, 400 do s = s:sub(2) end return #s
    """
        .lines()
        .forEach(source -> assertThat(Examples.run(source)).as(source).isEqualTo(26_000.0));
  }

  /** Each of these holds 20 strings of 1 MB, in another kind of place. */
  @Test
  void stringsThatAreHeldCountWhereverTheyAre() {
    """
    local t = {} for i = 1, 20 do t[i] = s .. i end
    local t = {} for i = 1, 20 do t[s .. i] = true end
    local t = {} for i = 1, 20 do local own = s .. i t[i] = function() return own end end
    local t = {} for i = 1, 20 do t[i] = (s .. i):gmatch('y') end
    local function f(n) local own = s .. n if n > 0 then f(n - 1) end end f(20)
    local function f(n) return n > 0 and select(2, s .. n, (f(n - 1))) end f(20)
    local function f(n, ...) if n > 0 then return f(n - 1, s .. n, ...) end end f(20)
    local function f(n) for _ in type, s .. n do pad() if n > 0 then f(n - 1) end break end end f(20)
    """
        .lines()
        .forEach(source ->
            assertExceeds(
                "local s = ('x'):rep(1e6) local function pad() local _ = s .. s end " + source,
                "allocated more than"));
  }

  @Test
  void recursionEndsBeforeTheStackDoes() throws Exception {
    assertThat(
            Examples.run(
                "local function f(n) return n > 0 and 1 + f(n - 1) or 0 end return f(100)"))
        .isEqualTo(100.0);
    onSmallStack(() -> {
      RECURSIVE.lines().forEach(source -> assertExceeds(source, "stack overflow"));
      NESTS.forEach(nest -> assertExceeds(nest.source(90), "stack overflow"));
    });
  }

  @Test
  void deepSyntaxIsRefused() throws Exception {
    onSmallStack(() -> {
      for (Nest nest : NESTS) {
        assertThat(Script.compile("s", nest.source(90)).bytes()).isPositive();
        assertThatThrownBy(() -> Script.compile("s", nest.source(20_000)))
            .hasMessage("s:1: chunk has too many syntax levels");
      }
    });
  }

  @Test
  void moderateNestingIsAccepted() {
    assertThat(Examples.run("return #cjson.encode(cjson.decode(('['):rep(290) .. (']'):rep(290)))"))
        .isEqualTo(580.0);
    assertThat(Examples.run("return " + "(".repeat(95) + "1" + ")".repeat(95))).isEqualTo(1.0);
  }

  @Test
  void longFlatScriptIsAccepted() {
    String branches = "if n == 0 then " + "elseif n == 1 then ".repeat(2_000) + "end ";
    String source = "local n = 0 " + "n = n + 1 ".repeat(2_000) + branches;
    assertThat(Examples.run(source + "return n + #{" + "1,".repeat(2_000) + "}")).isEqualTo(4e3);
  }

  /** The script runs inside pcall, which must not hide the limit. */
  private static void assertExceeds(String source, String message) {
    assertThatThrownBy(() -> Examples.run("pcall(function() " + source + " end)"), "%s", source)
        .isInstanceOf(LimitExceeded.class)
        .hasMessageContaining(message);
  }

  private static void onSmallStack(Runnable checks) throws Exception {
    FutureTask<Boolean> task = new FutureTask<>(checks, true);
    new Thread(null, task, "small stack", STACK_BYTES).start();
    task.get();
  }
}
