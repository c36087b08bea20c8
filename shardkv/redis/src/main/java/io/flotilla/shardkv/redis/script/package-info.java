/**
 * Lua as a Redis script sees it. This package knows requests and replies, but no store.
 *
 * <p>{@code Programs} compiles a source to a {@code Program}. An {@code Execution} runs that once,
 * with the table that {@code RedisTable} defines. {@code Conversions} turns replies into Lua's
 * values and back. {@code ScriptLanes} has the threads on which long scripts run.
 */
package io.flotilla.shardkv.redis.script;
