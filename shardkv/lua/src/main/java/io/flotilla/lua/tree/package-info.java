/**
 * The compiled form of a script: an immutable tree of statements and expressions that evaluate
 * themselves in a {@code Frame}.
 *
 * <p>Most nodes need not know the meter. A block is charged a step for each of its own tokens when
 * it is entered, and a call is charged stack for the height of the function's tree. Only work that
 * depends on values is charged where it happens.
 */
package io.flotilla.lua.tree;
