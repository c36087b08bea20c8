/**
 * Turns source into a tree in one pass, with the error messages of Lua 5.1.
 *
 * <p>{@code Lexer} cuts the source into tokens, and {@code Tokens} is the cursor over them. {@code
 * Parser} reads statements and {@code ExpressionParser} expressions. {@code Scopes} resolves names
 * to slots, and {@code Nesting} bounds the depth of both the parser and the tree.
 */
package io.flotilla.lua.syntax;
