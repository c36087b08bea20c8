/**
 * Lua's values, the operations on them, and the state and the meter of one run.
 *
 * <p>A value is a {@code Nil}, a {@code Boolean}, a {@code Double}, a {@code String} with one char
 * for each byte, a {@code LuaTable} or a {@code LuaFunction}. The <em>results</em> of a call are
 * either one value, or an {@code Object[]} of any number of values that nobody changes afterwards.
 *
 * <p>All work that a script can make larger is charged to the {@code Meter}.
 */
package io.flotilla.lua.runtime;
