/**
 * The standard functions. {@code Globals} assembles them and names what is left out.
 *
 * <p>A call costs a few steps and one for each argument. A function charges all further work
 * itself, and builds long strings in a {@code Buffer}.
 */
package io.flotilla.lua.library;
