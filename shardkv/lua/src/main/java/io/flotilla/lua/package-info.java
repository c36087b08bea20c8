/**
 * A metered interpreter of Lua 5.1, in the dialect that Redis 7.0 offers to scripts. It uses only
 * the JDK.
 *
 * <p>A host compiles a {@link io.flotilla.lua.Script} once, and starts each run from a {@link
 * io.flotilla.lua.Sandbox}. Both are immutable. A run is deterministic, reaches only the functions
 * of its host, and takes time and memory in proportion to its limits.
 *
 * <p>The package {@code syntax} turns source into a {@code tree}, which evaluates itself. The
 * package {@code library} has the standard functions, and all three use the values and the meter in
 * {@code runtime}.
 */
package io.flotilla.lua;
